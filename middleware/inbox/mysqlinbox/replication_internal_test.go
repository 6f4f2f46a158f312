package mysqlinbox

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestSemiSyncThatShowsCommitsEarlyIsRefused(t *testing.T) {
	for _, prefix := range []string{"rpl_semi_sync_master_", "rpl_semi_sync_source_"} {
		server := func(enabled, waitPoint string) variables {
			return variables{
				"character_set_client": "utf8mb4", "completion_type": "NO_CHAIN", "innodb_flush_log_at_trx_commit": "1",
				prefix + "enabled": enabled, prefix + "wait_point": waitPoint,
			}
		}

		refusal := server("ON", "AFTER_COMMIT").check(Config{})
		testkit.Says(t, fmt.Sprint(refusal), prefix+"wait_point = 'AFTER_SYNC'", "AllowLossOnCrash")

		testkit.Must(t, server("ON", "AFTER_COMMIT").check(Config{AllowLossOnCrash: true}))
		testkit.Must(t, server("ON", "AFTER_SYNC").check(Config{}))
		testkit.Must(t, server("OFF", "AFTER_COMMIT").check(Config{}))
	}
}
