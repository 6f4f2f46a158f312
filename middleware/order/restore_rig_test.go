package order_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// world has a producer, and a database with consumers and their dead letters.
type world struct {
	shop

	from    producer
	letters *dlq.Letters
	system  *system.System
}

// onEach runs a test on each database, with one driver for PostgreSQL.
func onEach(t *testing.T, postgres string, test func(t *testing.T, database string)) {
	for _, database := range testkit.Sample(t, postgres, "mariadb", "sqlite") {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			test(t, database)
		})
	}
}

func newWorld(t *testing.T, database string, keep time.Duration) world {
	w, source := world{shop: newShop(t, database)}, newShop(t, database)
	if keep > 0 {
		testkit.Must(t, recovery.Tables.Migrate(t.Context(), source.db))
	}
	w.from = source.producerWith(t, outbox.Config{KeepSent: keep})

	testkit.Must(t, dlq.Migrate(t.Context(), w.db))
	var err error
	w.letters, err = dlq.Open(t.Context(), w.db, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"stock": w.box}, Logger: quiet, AllowLossOnCrash: true,
	})
	testkit.Must(t, err)

	w.system = system.New(w.letters, time.Minute)
	w.system.AddDatabase(system.Stores{Name: "shop", Inbox: source.box, Outbox: w.from.out})
	w.system.AddDatabase(system.Stores{Name: "stock", Inbox: w.box, Order: w.store})
	return w
}

// backup returns a func that restores the producer's counters, and deletes what it has sent since.
func (p producer) backup(t *testing.T) (restore func()) {
	p.drained(t)
	tables := []string{"sekali_outbox_numbers"}
	if outboxlink.Of(p.out).Recovery.On() {
		tables = append(tables, "sekali_sent")
	}
	for _, table := range tables {
		testkit.Exec(t, p.db, "DROP TABLE IF EXISTS old_"+table)
		testkit.Exec(t, p.db, "CREATE TABLE old_"+table+" AS SELECT * FROM "+table) //nolint:unqueryvet // a backup
	}

	return func() {
		p.drained(t)
		for _, table := range tables {
			testkit.Exec(t, p.db, "DELETE FROM "+table)
			testkit.Exec(t, p.db, "INSERT INTO "+table+" SELECT * FROM old_"+table) //nolint:unqueryvet // a backup
		}
	}
}

func (p producer) drained(t *testing.T) {
	testkit.Until(t, "the outbox is empty", func() bool {
		n, _, err := p.out.Waiting(t.Context())
		return err == nil && n == 0
	})
}

// send returns one event as the broker gets it. more has pairs of a header and its value.
func (p producer) send(t *testing.T, topic, group string, digit int, more ...string) *message.Message {
	msg := event(group, digit, append([]string{order.NumberHeader, ""}, more...)...)
	if body := msg.Metadata["body"]; body != "" {
		msg.Payload = []byte(body)
	}
	testkit.Must(t, p.out.In(p.db).Publish(topic, msg))
	p.out.Wake()
	return receive(t, p.sent)
}

// next returns the number that the producer gives a group now.
func (p producer) next(t *testing.T, topic, group string) string {
	return p.send(t, topic, group, 0).Metadata[order.NumberHeader]
}

// collect stores so many dead letters, and returns their reasons.
func (w world) collect(r *rig, n int) (reasons []string) {
	r.t.Helper()
	for range n {
		msg := receive(r.t, r.dead)
		reasons = append(reasons, msg.Metadata["sekali-reason"])
		testkit.Must(r.t, w.letters.Collector(dlq.CollectorConfig{})(msg))
	}
	return reasons
}

func (w world) discard(r *rig) {
	_, err := w.letters.Discard(r.t.Context(), dlq.Filter{Consumer: r.name}, note)
	testkit.Must(r.t, err)
}

func (w world) redrive(r *rig) {
	_, err := w.letters.Redrive(r.t.Context(), r, dlq.RedriveConfig{Filter: dlq.Filter{Consumer: r.name}, Note: note, Rate: -1})
	testkit.Must(r.t, err)
}

func (w world) advance(t *testing.T, declared ...groups.Stream) groups.Advanced {
	t.Helper()
	done, err := groups.AdvanceCounters(t.Context(), w.system, "shop", false, note, declared...)
	if testkit.Must(t, err); len(done.Unknown) > 0 {
		t.Fatal(done.Unknown)
	}
	return done
}

// release returns the report of one consumer. Meanwhile, it delivers what the sweep sends back.
func (w world) release(r *rig, sel gaps.Selection, dryRun bool) (report gaps.ReleasedGroups) {
	r.t.Helper()
	sel.Consumer = r.name
	ended := make(chan error, 1)
	go func() {
		done, err := gaps.Release(r.t.Context(), w.system, sel, dryRun, note)
		if len(done.Consumers) > 0 {
			report = done.Consumers[0]
		}
		ended <- err
	}()

	for {
		select {
		case msg := <-r.released:
			r.deliver(msg)
		case err := <-ended:
			testkit.Must(r.t, err)
			return report
		}
	}
}

func counts(r gaps.ReleasedGroups) string {
	return fmt.Sprintf("%d groups, %d gaps, %d numbers, %d resumed, left %v", r.Groups, r.Gaps, r.Numbers, r.Resumed, r.Left)
}

func equal[T comparable](t testing.TB, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}
