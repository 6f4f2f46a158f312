package cli

import (
	"net/url"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// predatesSchema makes it a backup of version 7: it lacks additions of the versions 8 and 9, and the tables of stored retries.
func (b backup) predatesSchema() {
	b.exec("ALTER TABLE sekali_consumers DROP COLUMN outages")
	b.exec("ALTER TABLE sekali_letter_actions RENAME COLUMN action_step TO unused")
	for _, table := range []string{"sekali_queued", "sekali_offsets", "sekali_turns"} {
		b.exec("DROP TABLE IF EXISTS " + table)
	}
}

func TestRecoverMigratesAnOlderBackupAfterItHasAsked(t *testing.T) {
	t.Parallel()
	b := newBackup(t, places[0])
	b.hasSent(time.Minute, time.Hour)
	b.predatesSchema()

	b.call("recover", "stock", "--dry-run").wants(exitLeft, "stock has schema version 7", "sekali migrate --apply")
	b.call("recover", "stock", "--why", "restored").wants(exitUsage, "Migrate the tables of stock", "give --yes")
	b.call("migrate").wants(exitLeft)

	b.recover().wants(exitDone, "stock is migrated", "Recovered")
	b.call("migrate").wants(exitDone)
	b.recover().wants(exitDone).lacks("migrate")
	b.wantsRestores(1, recovery.Done)
}

func TestRecoverMigratesOnlyRestoredDatabases(t *testing.T) {
	t.Parallel()
	b := newBackup(t, places[0])
	producer := newBackup(t, places[0])
	producer.predatesSchema()
	b.env = append(b.env, "SEKALI_INBOX_ORDERS="+producer.dsn)

	b.recover().wants(exitFailed, "orders", "schema version 7", "migrate --apply")
	producer.call("migrate").wants(exitLeft)
}

func TestRecoverGivesTheOwnerTheCommandThatAnOperatorMayNotRun(t *testing.T) {
	t.Parallel()
	b := newBackup(t, places[1])
	b.hasSent(time.Minute, time.Hour)
	b.predatesSchema()

	role := testkit.RoleName(t)
	testkit.Exec(t, b.db, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO "+role, "GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO "+role)
	t.Cleanup(func() { testkit.Exec(t, b.db, "DROP OWNED BY "+role, "DROP ROLE "+role) })
	dsn := changed(t, b.dsn, func(u *url.URL) { u.User = url.UserPassword(role, "secret") })
	operator := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + dsn, "SEKALI_WHO=ada"}}

	refused := operator.call("recover", "stock", "--why", "restored", "--yes").wants(exitFailed, "may not change the tables")
	b.follow(refused, "migrate --apply --grant "+role).wants(exitDone)
	operator.call("recover", "stock", "--dry-run").wants(exitDone, "nothing was changed")
}
