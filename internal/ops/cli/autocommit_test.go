package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestCommandsCommitWithoutAutocommit(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, p := range places {
		if p.name != "MariaDB" {
			continue
		}
		d := newDesk(t, p)
		d.letters(1)

		separator := "?"
		if strings.Contains(d.dsn, "?") {
			separator = "&"
		}
		c := caller{t: t, env: []string{
			"SEKALI_INBOX=stock=" + d.dsn + separator + "autocommit=0", "SEKALI_AMQP_URL=" + d.url, "SEKALI_WHO=ada",
		}}
		for _, command := range []string{
			"migrate --apply", "outbox list", "calls list",
			"pause orders.stock --why stocktaking", "dlq park 1 --why disputed",
		} {
			c.call(strings.Fields(command)...).wants(exitDone)
		}

		d.call("outbox", "list").wants(exitDone)
		d.call("actions").wants(exitDone, "stocktaking", "disputed")
	}
}
