//go:build !7a9ae20 && !e3ebfa9 && !dcf7982 && !41204895 && !39ef692b

package writer

import (
	"context"
	"errors"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format6"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func recorderOf(box *inbox.Inbox) *history.Recorder { return inboxlink.Of(box).History }

func init() { markRecovery = markSentLate }

// markSentLate stores that withheld events went out behind newer ones.
func markSentLate(t *testing.T, d shop.Database) {
	store, err := recovery.Open(t.Context(), d.DB)
	shop.Must(t, err)
	restore, err := store.Restore(t.Context())
	shop.Must(t, err)
	shop.Must(t, store.SetMark(t.Context(), restore.ID, recovery.SentLate, "events"))
}

var buildCLI = sync.OnceValues(exec.Command("go", "build", "github.com/sekali-mq/sekali/cmd/sekali").CombinedOutput)

// operator returns a function that runs the release's CLI.
func operator(t *testing.T, d shop.Database, brokerURL string) func(args ...string) {
	if out, err := buildCLI(); err != nil {
		t.Fatalf("build the CLI: %v\n%s", err, out)
	}

	return func(args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "./sekali", append(args, "--why", shop.Note.Why, "--yes")...)
		cmd.Env = []string{"SEKALI_INBOX_SHOP=" + d.DSN, "SEKALI_BROKER_URL=" + brokerURL, "SEKALI_WHO=" + shop.Note.Who}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("sekali %q: %v\n%s", args, err, out)
		}
	}
}

func newTables(t *testing.T, driver, brokerURL, columns string) shop.Database {
	d := shop.NewDatabase(t, driver)
	app, err := service.Open(t.Context(), d.ForService(), brokerURL, service.Config{Name: "shop", Migrate: true})
	shop.Must(t, err)
	shop.Must(t, app.Close())
	testkit.Exec(t, d.DB, "CREATE TABLE applied ("+columns+")")

	return d
}

func TestWriteWatermill(t *testing.T) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := newTables(t, driver, service.Watermill, "account VARCHAR(50), id VARCHAR(50), turn INTEGER, derived VARCHAR(50)")
			writeConsumers(t, d)
			writeUnfinished(t, d)

			s := format6.Open(t, d, "json:/second")
			writeExit(t, s)
			writeFiles(t, "watermill", d, s.View(), "{}\n")
		})
	}
}

// writeConsumers leaves a renamed consumer, and a retired consumer whose successor has its claims.
func writeConsumers(t *testing.T, d shop.Database) {
	sekali := operator(t, d, "")
	s := format6.Open(t, d, "json:/first")
	stop := s.Run("reserve", "legacy", "successor")
	s.Deliver("reserve", "renamed", 1)
	s.Deliver("legacy", "copied", 1)
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
	stop()
	shop.Must(t, s.App.Close())

	sekali("inbox", "rename", "reserve", "stock", "--stopped")
	sekali("inbox", "accept-queue", "stock", "/watermill/stock")
	sekali("inbox", "copy-claims", "legacy", "successor")
	sekali("inbox", "retire", "legacy", "--leave-behind")
}

// writeUnfinished leaves a replaced key rule, an unsent mail, a dead letter, and a lane behind a retry that may probe.
func writeUnfinished(t *testing.T, d shop.Database) {
	s := format6.Open(t, d, "json:/second")
	s.Faults = map[string]error{"blocked-2": errors.New("busy"), "dead-1": service.Permanent(errors.New("no such account"))}
	shop.Must(t, s.Partner.Close())
	stop := s.Run("stock", "successor")

	s.Deliver("stock", "dead", 1)
	s.AwaitRows(1, "SELECT id FROM sekali_dead_letters")
	s.Deliver("stock", "blocked", 1, 2, 3)
	stop()
	shop.Must(t, s.App.Close())
	s.AwaitRows(1, "SELECT id FROM sekali_queued WHERE may_probe = 1")
}

// writeExit leaves an instance with a planned wait, and the error that has ended it.
func writeExit(t *testing.T, s *format6.Service) {
	r := recorderOf(s.App.Inbox())
	waits := history.Stalled(history.Subscription, "stock", history.Planned(errors.New("it waits to take over")))
	r.Watch(t, func() []history.Stall { return waits })
	t.Cleanup(func() { r.Unwatch(t) })

	s.AwaitRows(1, "SELECT service FROM sekali_instances WHERE stalls LIKE '%planned%'")
	r.RecordExit(errors.New("the login was refused"))
}

func TestWriteTakeOver(t *testing.T) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			k := format5.StartKafka(t)
			url := format6.TakeOverURL(k)
			d := newTables(t, driver, url, "name VARCHAR(50), version INTEGER, turn INTEGER")
			sekali := operator(t, d, url)
			for _, topic := range []string{format5.Payments, format5.Images} {
				k.Send(topic, "old", 1)
				commitOldGroup(k, topic, 1, 0)
			}

			writeChangedLetters(t, format5.Open(t, d, url), k, sekali)

			k.Send(format5.Payments, "passed", 1)
			sekali("pause", "payments.shop")
			sekali("offsets", "set", "payments.shop", "--to", "2999-01-01T00:00:00Z", "--accept-loss")
			sekali("resume", "payments.shop")

			k.Send(format5.Payments, format5.Stopped, 1, 2)
			commitOldGroup(k, format5.Payments, 1, 1)
			s := format5.Open(t, d, url)
			stop := s.Run(format5.Payments, format5.Images)
			sekali("offsets", "hand-back", "images.shop")
			s.AwaitRows(2, "SELECT part FROM sekali_offsets WHERE stopped = 'handed-back'")
			s.AwaitRows(1, "SELECT part FROM sekali_offsets WHERE stopped = 'old-group-moved'")
			stop()

			writeSettled(s, k)
			k.Send(format5.Images, "handed back", 1)
			k.ReadCommits()
			writeFiles(t, "takeover", d, s.View(), lines(t, k.Topics))
		})
	}
}

func commitOldGroup(k *format5.Kafka, topic string, first, second int64) {
	k.Restore(topic, format5.Topic{Commits: []format5.Commit{
		{Group: format6.OldGroup, Partition: 0, Offset: first}, {Group: format6.OldGroup, Partition: 1, Offset: second},
	}})
}

// writeChangedLetters leaves the identities of letters that were processed with another body or key.
func writeChangedLetters(t *testing.T, s *format5.Service, k *format5.Kafka, sekali func(...string)) {
	var repaired atomic.Bool
	s.Fault = func(format5.Event) error {
		if repaired.Load() {
			return nil
		}
		return service.Permanent(errors.New("no such account"))
	}
	stop := s.Run(format5.Payments, format5.Images)
	defer stop()
	s.AwaitRows(4, "SELECT part FROM sekali_offsets")

	for _, name := range []string{"edited", "erased", "renewed"} {
		k.Send(format5.Payments, name, 1)
	}
	s.AwaitRows(3, "SELECT id FROM sekali_dead_letters")
	repaired.Store(true)

	for _, name := range []string{"edited", "erased"} {
		edit := dlq.Edit{Body: []byte(`{"name":"` + name + `","version":9}`)}
		_, err := s.Letters.Edit(t.Context(), dlq.Filter{Key: name + "-1"}, edit, shop.Note)
		shop.Must(t, err)
	}
	s.RedriveKeys("edited-1", "erased-1")

	other := inbox.Claim{Consumer: "payments.shop", Key: "renewed-1", Fingerprint: inbox.Fingerprint([]byte("another event"))}
	_, err := s.App.Inbox().Do(t.Context(), other, func(context.Context) error { return nil })
	shop.Must(t, err)
	sekali("dlq", "redrive", "--key", "renewed-1", "--as-new")

	s.AwaitRows(3, "SELECT name FROM applied")
	s.AwaitRows(0, "SELECT id FROM sekali_queued")
	_, err = private.Of(s.Letters).Erase(t.Context(), "erased-1", shop.Note)
	shop.Must(t, err)
}

// writeSettled stores that a skipped record has overtaken two unfinished records. It does not use a handler, because
// restored records get new timestamps, which would disprove the real stamp.
func writeSettled(s *format5.Service, k *format5.Kafka) {
	for _, name := range []string{"open", "behind", "skipped", "unread"} {
		k.Send(format5.Payments, name, 1)
	}

	s.Edit(func(q *sqldb.Tx) {
		p := offsets.OfQueue(q, "kafka", "payments.shop")[0]
		p.Settled = &offsets.Settled{
			Until:  p.Next + 3,
			Open:   []int64{p.Next},
			Keys:   map[offsets.KeyHash]int64{offsets.HashKey("behind"): p.Next + 1},
			Newest: offsets.Stamp{Millis: time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()},
		}
		offsets.Save(q, p)
	})
}
