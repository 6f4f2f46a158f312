package blackbox

import (
	"context"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// alterDatabase changes a default, as a migration does.
func alterDatabase(setting string) string {
	return "DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET " + setting + "', current_database()); END $$"
}

var onEachPostgresDriver = []string{"lib/pq", "pgx/stdlib", "pgx"}

func TestADefaultLevelThatIsNewerThanThePoolsSessionsCounts(t *testing.T) {
	testkit.FullOnly(t)
	o := options{migration: []string{alterDatabase("default_transaction_isolation = SERIALIZABLE")}}
	on(t, onEachPostgresDriver, o, func(r *rig) {
		const n = 12
		ways["handlers"](r, n, r.withdraw)
		r.want(100*n, "SELECT 50 - n FROM accounts WHERE id = 1")
		r.wantLogged(1, "this consumer now runs at")
	})
}

func TestARunDoesNotWeakenOtherNewDefaults(t *testing.T) {
	o := options{migration: []string{
		alterDatabase("synchronous_commit = remote_apply"), alterDatabase("idle_in_transaction_session_timeout = 600000"),
	}}
	on(t, onEachPostgresDriver, o, func(r *rig) {
		r.wantSetting("synchronous_commit", "remote_apply")
		r.wantSetting("idle_in_transaction_session_timeout", "10min")
	})
}

func TestTheURLOverridesANewDefault(t *testing.T) {
	testkit.FullOnly(t)
	o := options{level: "read committed", migration: []string{alterDatabase("default_transaction_isolation = SERIALIZABLE")}}
	on(t, onEachPostgresDriver, o, func(r *rig) { r.wantSetting("transaction_isolation", "read committed") })
}

// wantSetting checks what a repository sees in a run.
func (r *rig) wantSetting(name, value string) {
	r.Helper()
	var equal int
	r.ok(r.do(name, func(ctx context.Context) (err error) {
		equal, err = r.read(ctx, fmt.Sprintf("SELECT (current_setting('%s') = '%s')::int", name, value))
		return err
	}))
	if equal != 1 {
		r.Errorf("%s is not %s", name, value)
	}
}
