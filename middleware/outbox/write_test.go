package outbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// mailbox is a publisher that keeps its messages.
type mailbox chan *message.Message

func (m mailbox) Close() error { return nil }

func (m mailbox) Publish(_ string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		m <- msg
	}
	return nil
}

// relayed starts a relay, and returns its first n messages.
func (r *rig) relayed(n int) (all []*message.Message) {
	r.Helper()
	got := make(mailbox, 100)
	r.relay(middleware.Trust(got))
	r.eventually("relayed messages", func() bool { return len(got) >= n })
	for range n {
		all = append(all, <-got)
	}
	return all
}

func delayedMessageWaits(r *rig) {
	hour, past := withID("hour", ""), withID("past", "")
	delay.Message(hour, delay.For(time.Hour))
	delay.Message(past, delay.For(-time.Hour))
	testkit.Must(r, r.outbox.In(r.db).Publish("events", past, hour, withID("now", "")))

	unsent, err := r.outbox.Unsent(r.Context(), "hour")
	if err != nil || len(unsent) != 1 || time.Until(unsent[0].SendAt) < 30*time.Minute {
		r.Errorf("%+v, %v", unsent, err)
	}

	r.deliver(middleware.Config{Consumer: "forward"}, hour, func(msg *message.Message) error {
		return r.way(msg.Context(), "In").Publish("events", msg.Copy())
	})
	if n := len(r.takeRows("sekali_outbox")); n != 3 {
		r.Errorf("%d messages leave at once, want 3", n)
	}
}

func nilPayloadStaysNil(r *rig) {
	testkit.Must(r, r.outbox.In(r.db).Publish("events", message.NewMessage("1", nil), message.NewMessage("2", []byte{})))
	if got := r.relayed(2); got[0].Payload != nil || got[1].Payload == nil || len(got[0].Metadata) != 1 {
		r.Errorf("payloads %#v and %#v, metadata %v", got[0].Payload, got[1].Payload, got[0].Metadata)
	}
}

func TestOnlyAChosenExpirationApplies(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.queue("events")
	_, err := r.db.Exec("INSERT INTO sekali_outbox (event_id, topic, uuid, metadata, payload) " +
		"VALUES ('old', 'events', '', 'amqp-expiration=700000', 'x')")
	testkit.Must(t, err)

	in := withID("in", "")
	in.Metadata.Set("amqp-expiration", "800000")
	r.deliver(middleware.Config{Consumer: "forward"}, in, func(msg *message.Message) error {
		tx, chosen := r.way(msg.Context(), "In"), msg.Copy()
		chosen.Metadata.Set("amqp-expiration", "15m")
		wantError(t, tx.Publish("events", chosen), "milliseconds")

		chosen.Metadata.Set("amqp-expiration", "900000")
		return tx.Publish("events", msg.Copy(), chosen)
	})

	r.relay(r.target)
	got := r.receive("events", 3)
	same(t, "expirations", []string{got[0].Expiration, got[1].Expiration, got[2].Expiration}, []string{"", "", "900000"})
	if got[2].Headers["sekali_cause_key"] != "in" {
		t.Errorf("headers: %v", got[2].Headers)
	}
}

func TestAnotherDatabaseAfterTheFirstPublish(t *testing.T) {
	t.Parallel()
	const fix = "must be in the database of the outbox"
	r, other := withoutBroker(t, "sqlite"), withoutBroker(t, "sqlite")
	publish := func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", "")) }
	r.handle("1", publish)
	testkit.Must(t, r.outbox.In(r.db).Publish("events", withID("a", "")))

	wantError(t, r.outbox.In(other.db).Publish("events", withID("b", "")), fix)
	_, err := r.outbox.In(other.db).Cancel("timer")
	wantError(t, err, fix)
	_, err = other.box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, publish)
	wantError(t, err, fix)
}

func TestWritingOnMariaDB(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	config, err := mysql.ParseDSN(testkit.NewMariaDBDatabase(t))
	testkit.Must(t, err)
	config.InterpolateParams = true
	db := testinbox.Open(t, "mysql", config.FormatDSN()+"&innodb_lock_wait_timeout=1")
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	r := (&rig{TB: t, db: db}).ownedBy("")

	reschedulingWaitsForNobody(r)
	cancelSeesPastItsSnapshot(r)
	largePublishIsSplit(r)
}

func (r *rig) repeatableRead() *sql.Tx {
	r.Helper()
	tx, err := r.db.BeginTx(r.Context(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
	testkit.Must(r, err)
	return tx
}

// reschedulingWaitsForNobody interleaves transactions in one goroutine, so any wait for a lock is an error.
func reschedulingWaitsForNobody(r *rig) {
	names := []string{"order-1", "order-10", "order-2", "order-3"}
	for round := range int64(5) {
		open := make(map[string]*sql.Tx)
		for _, name := range names {
			open[name] = r.repeatableRead()
			if n, err := r.outbox.In(open[name]).Cancel(name); n != min(round, 1) || err != nil {
				r.Fatalf("round %d, %s: cancelled %d, %v", round, name, n, err)
			}
		}
		for name, tx := range open {
			testkit.Must(r, r.outbox.In(tx).PublishAt(time.Now(), name, "events", withID(name, "")))
			testkit.Must(r, tx.Commit())
		}
	}

	if n := len(r.takeRows("sekali_outbox_later")); n != len(names) {
		r.Errorf("%d timers are left", n)
	}
}

func cancelSeesPastItsSnapshot(r *rig) {
	tx := r.repeatableRead()
	testkit.Must(r, tx.QueryRow("SELECT count(*) FROM sekali_outbox_later").Scan(new(int)))
	testkit.Must(r, r.outbox.In(r.db).PublishAt(time.Now(), "new", "events", withID("new", "")))

	// With innodb_snapshot_isolation, the server refuses instead.
	if n, err := r.outbox.In(tx).Cancel("new"); n != 1 {
		wantError(r, err, "Record has changed")
	}
	testkit.Must(r, tx.Rollback())
}

func largePublishIsSplit(r *rig) {
	msgs := make([]*message.Message, 100)
	for i := range msgs {
		msgs[i] = withID(fmt.Sprint(i), strings.Repeat("x", 210_000))
	}
	testkit.Must(r, r.outbox.In(r.db).Publish("events", msgs...))
	if n, _, err := r.outbox.Waiting(r.Context()); n < 100 || err != nil {
		r.Errorf("%d messages, %v", n, err)
	}

	var limit int
	testkit.Must(r, r.db.QueryRow("SELECT @@max_allowed_packet").Scan(&limit))
	wantError(r, r.outbox.In(r.db).Publish("events", message.NewMessage("", make([]byte, limit+1))), "max_allowed_packet is")
}
