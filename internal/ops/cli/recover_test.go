package cli

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// backup is a restored database whose service has KeepSent, and does not run. The drill has the services that do.
type backup struct {
	*shop

	store *recovery.Store
}

func newBackup(t *testing.T, p place) backup { return asBackup(newShop(t, p)) }

func asBackup(s *shop) backup {
	s.create("outbox", "order", "replay")
	store, err := recovery.Open(s.t.Context(), s.db)
	testkit.Must(s.t, err)

	return backup{s, store}
}

// write takes a duration for the time that far from now.
func (b backup) write(statement string, args ...any) {
	b.t.Helper()
	testkit.Must(b.t, b.store.DB.Write(b.t.Context(), func(q *sqldb.Tx) error { q.Exec(statement, args...); return nil }))
}

func (b backup) hasSent(ago, keep time.Duration) {
	b.write("INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "+
		"VALUES ('e1', 'orders', 'u1', '', ?, '', ?, ?)", []byte("{}"), -ago, keep-ago)
}

// consumed makes it the database of a consumer, as it was some time ago.
func (b backup) consumed(ago time.Duration) {
	b.write("INSERT INTO sekali_consumers (name, service, queue, key_rule, mode, former_names, horizon) "+
		"VALUES ('orders.stock', 'shop', 'orders.stock', 'header:event_id', 'enforce', '[]', ?)", -ago-time.Hour)
	b.write("INSERT INTO sekali_subscriptions (consumer, topic, broker, outbox_owner, first_horizon, derives_since) " +
		"SELECT 'orders.stock', 'orders', '', '', horizon, horizon FROM sekali_consumers")
	b.write("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) "+
		"VALUES ('orders.stock', ?, '', ?, ?)", "host/1+KeepSent", -ago, -ago)
}

func (b backup) wantsRestores(n int, phase recovery.Phase) {
	b.t.Helper()
	latest, err := b.store.Restore(b.t.Context())
	if got := testkit.Count(b.t, b.db, "SELECT count(*) FROM sekali_restores"); err != nil || got != n || latest.Phase != phase {
		b.t.Fatalf("%d restores, the latest in phase %s, want %d and %s: %v", got, latest.Phase, n, phase, err)
	}
}

func (b backup) recover(flags ...string) result {
	b.t.Helper()
	return b.call(append([]string{"recover", "stock", "--why", "restored", "--yes"}, flags...)...)
}

// suggestedTime finds the first --at in a suggested command.
var suggestedTime = regexp.MustCompile(`--at (\S+)`)

func TestRecoverRefusesWrongUse(t *testing.T) {
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_WHO=ada"}}
	for says, args := range map[string][]string{
		"INBOX is missing":           {},
		"restored databases first":   {"stock", "--lost-broker"},
		"nothing to abandon":         {"--lost-broker", "--abandon"},
		"skip one of hold":           {"stock", "--skip", "counters"},
		"another restore in each":    {"stock", "--at", "2h ago"},
		"has no time zone":           {"stock", "--at", "2026-12-24 03:00"},
		"a recovery needs all inbox": {"stock", "--in", "stock"},
		"write it as CONSUMER=TIME":  {"stock", "--key-rule-changed", "2h ago"},
	} {
		c.call(append([]string{"recover", "--why", "restored"}, args...)...).wants(exitUsage, says)
	}
	c.call("recover", "stock").wants(exitUsage, "say why")
}

func TestRecoverWithoutKeepSentNamesTheManualWay(t *testing.T) {
	t.Parallel()
	manual := []string{"sekali inbox horizon", "sekali order advance", "--force"}
	backup{shop: newShop(t, places[0])}.recover().wants(exitFailed, append(manual, "lacks the tables")...)

	b := newBackup(t, places[0])
	b.recover().wants(exitFailed, append(manual, "no sign of KeepSent")...)
	b.call("recover", "mail", "--dry-run").wants(exitFailed, `no database "mail": name one of stock`)
	b.wantsRestores(0, recovery.Done)
}

func TestEmptyTablesOfKeepSentDoNotPassForKeptMessages(t *testing.T) {
	t.Parallel()
	b := newBackup(t, places[0])
	testkit.Must(t, b.store.Declare(t.Context()))
	b.recover("--dry-run", "--force").wants(exitDone, "no sign of KeepSent", "takes effect twice") // an idle producer

	b.consumed(time.Minute)
	b.write("DELETE FROM sekali_subscriptions")
	b.recover("--force").wants(exitFailed, "no sign of KeepSent", "sekali inbox horizon")
	b.wantsRestores(0, recovery.Done)

	const notKept = "no given database keeps sent messages"
	b.call("reconcile").wants(exitFailed, notKept)
	b.call("recover", "--lost-broker", "--dry-run").wants(exitFailed, notKept)

	b.hasSent(time.Second, time.Hour)
	if got := b.call("reconcile"); strings.Contains(got.both, notKept) {
		t.Errorf("a kept message is overlooked: %+v", got)
	}
}

func TestARestoreIsKnownByItsTime(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		b := newBackup(t, p)
		b.hasSent(time.Minute, time.Hour)
		b.call("recover", "stock", "--dry-run").wants(exitDone, "nothing was changed")
		b.call("recover", "stock", "--why", "restored").wants(exitUsage, "give --yes")
		b.recover("--at", time.Now().Add(time.Hour).Format(time.RFC3339)).wants(exitFailed, "in the future")
		b.wantsRestores(0, recovery.Done)

		b.recover().wants(exitDone, "Start the service of stock now", "Recovered")
		b.call("actions").wants(exitDone, "recover-hold", "recover-replay", "recover-done")
		if first := b.recover("--json").wants(exitDone, "no new one is recorded").lines()[0]; first["step"] != "check" {
			t.Errorf("the first line is %v", first)
		}
		b.wantsRestores(1, recovery.Done)

		for _, phase := range []recovery.Phase{recovery.Hold, recovery.Done, recovery.Replay} { // in last night's backup
			b.write("UPDATE sekali_restores SET phase = ?, restored_at = ?, changed_at = ?", phase, -9*time.Hour, -9*time.Hour)
			b.recover().wants(exitFailed, "a backup would have that record")
		}
		at := suggestedTime.FindStringSubmatch(b.recover().errText)[1]
		for range 2 {
			b.recover("--at", at).wants(exitDone)
			b.wantsRestores(2, recovery.Done)
		}
	})
}

func TestARecoveryThatWaitsInVainStaysHeldUntilItIsAbandoned(t *testing.T) {
	t.Parallel()
	b, producer := newBackup(t, places[0]), newBackup(t, places[0])
	b.consumed(time.Hour)
	b.env = append(b.env, "SEKALI_INBOX_ORDERS="+producer.dsn)
	producer.hasSent(time.Hour, 24*time.Hour)

	b.recover("--wait", "1ms").wants(exitLeft, "stock lacks 1 message", "Start the service", "--skip start", "--abandon")
	b.recover("--wait", "1ms", "--skip", "start").wants(exitLeft, "orders.stock has yet to handle 1 message", "--skip replay")
	b.call("pause", "orders.stock", "--in", "stock", "--why", "in the backup").wants(exitDone)
	b.recover("--wait", "1ms", "--skip", "start").wants(exitLeft, "because it is paused: sekali resume")
	b.wantsRestores(1, recovery.Replay)
	for _, other := range []string{"orders", "--lost-broker"} {
		b.call("recover", other, "--dry-run").wants(exitFailed, "the recovery of stock is not finished")
	}

	b.call("recover", "stock", "--abandon", "--dry-run").wants(exitDone, "would work without")
	b.wantsRestores(1, recovery.Replay)
	b.recover("--abandon").wants(exitDone, "lost messages stay lost")
	b.wantsRestores(1, recovery.Done)
	b.call("actions", "--in", "stock").wants(exitDone, "recover-abandon")
}

func TestRecoverChecksBeforeItHolds(t *testing.T) {
	t.Parallel()
	const age = 72 * time.Hour
	b, producer := newBackup(t, places[0]), newBackup(t, places[0])
	b.consumed(age)
	b.env = append(b.env, "SEKALI_INBOX_ORDERS="+producer.dsn)
	b.recover().wants(exitFailed, "may have expired", "--force")
	producer.hasSent(time.Hour, 24*time.Hour)

	b.recover().wants(exitFailed, "older ones have expired", "--force")
	testkit.Must(t, b.store.Declare(t.Context()))
	b.recover("--dry-run", "--force").wants(exitDone, "cannot be replayed")
	b.recover("--force", "--at", time.Now().Add(-age).Format(time.RFC3339)).wants(exitFailed, "not that of its backup")

	producer.write("UPDATE sekali_sent SET keep_until = ?", 2*age)
	b.write("UPDATE sekali_subscriptions SET derives_since = NULL")
	b.recover().wants(exitFailed, "without KeepSent")

	b.write("DELETE FROM sekali_subscriptions")
	b.hasSent(age, 2*age)
	b.recover("--dry-run").wants(exitLeft, "orders.stock gets no replay")

	b.env = append(b.env, "SEKALI_INBOX_MAIL=postgres://"+testkit.ClosedAddress(t)+"/mail")
	b.recover().wants(exitFailed, "inbox mail is unreachable")
	b.wantsRestores(0, recovery.Done)
}
