package outbox_test

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// TestWriting runs the rules for writers on one database of each kind.
func TestWriting(t *testing.T) {
	t.Parallel()
	for database := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			shared := withoutBroker(t, database)
			for name, test := range map[string]func(*rig){
				"recurring message":   recurringMessageGetsNewIDs,
				"id equal to the key": chosenIDStays,
				"business keys":       businessKeysLeaveAsHashes,
				"mode Observe":        observedDuplicateKeepsItsIDs,
				"one id twice":        oneIDTwiceIsRefused,
				"delay":               delayedMessageWaits,
				"nil payload":         nilPayloadStaysNil,
				"owners":              ownersKeepTheirRows,
			} {
				t.Run(name, func(t *testing.T) {
					r := *shared
					r.TB = t
					defer r.takeRows("sekali_outbox")
					defer r.takeRows("sekali_outbox_later")
					test(&r)
				})
			}
		})
	}
}

func withoutBroker(t *testing.T, database string) *rig {
	t.Helper()
	db, box, err := testinbox.Databases[database](t)
	testkit.Must(t, err)
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer}))
	return (&rig{TB: t, db: db, box: box}).ownedBy("")
}

func (r *rig) ownedBy(owner string) *rig {
	r.Helper()
	out, err := outbox.Open(r.Context(), r.db, outbox.Config{Owner: owner, UnroutableWait: time.Millisecond})
	testkit.Must(r, err)
	other := *r
	other.outbox = out
	return &other
}

// takeRows empties a table, and returns its messages.
func (r *rig) takeRows(table string) (all []*message.Message) {
	r.Helper()
	rows, err := r.db.Query("SELECT event_id, metadata, payload FROM " + table + " ORDER BY id")
	testkit.Must(r, err)
	defer rows.Close()

	for rows.Next() {
		var id, metadata string
		var payload []byte
		testkit.Must(r, rows.Scan(&id, &metadata, &payload))
		values, err := url.ParseQuery(metadata)
		testkit.Must(r, err)

		msg := withID(id, string(payload))
		for name := range values {
			msg.Metadata.Set(name, values.Get(name))
		}
		all = append(all, msg)
	}
	testkit.Must(r, rows.Err())

	_, err = r.db.Exec("DELETE FROM " + table)
	testkit.Must(r, err)
	return all
}

func withID(id, body string) *message.Message {
	msg := message.NewMessage("", []byte(body))
	msg.Metadata.Set("event_id", id)
	return msg
}

// deliver gives a message to a handler inside its claim.
func (r *rig) deliver(c middleware.Config, msg *message.Message, fn message.NoPublishHandlerFunc) {
	r.Helper()
	m, err := stack.NewIdempotent(r.box, c)
	testkit.Must(r, err)
	_, err = m.Middleware(func(msg *message.Message) ([]*message.Message, error) { return nil, fn(msg) })(msg)
	testkit.Must(r, err)
}

// way returns the outbox in a handler's transaction, by one of the ways to get it.
func (r *rig) way(ctx context.Context, name string) *outbox.Tx {
	r.Helper()
	if name == "Tx" {
		tx, err := r.outbox.Tx(ctx)
		testkit.Must(r, err)
		return tx
	}
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		if name == "wrapped" {
			tx, err = tx.Begin(ctx)
			testkit.Must(r, err)
		}
		return r.outbox.InPgx(tx)
	}
	if name == "In" {
		tx, err := inbox.Tx(ctx)
		testkit.Must(r, err)
		return r.outbox.In(tx)
	}

	tx, err := inbox.SQLTx(ctx)
	testkit.Must(r, err)
	return r.outbox.In(&struct{ *sql.Tx }{tx})
}

func recurringMessageGetsNewIDs(r *rig) {
	for _, way := range []string{"Tx", "In", "wrapped"} {
		name := "remind-" + way
		next := &message.Message{Metadata: message.Metadata{"Event_Id": name}}
		for run, copied := range []bool{false, false, true, false, true} {
			key := cmp.Or(next.Metadata.Get("event_id"), name)
			r.deliver(middleware.Config{Consumer: "remind"}, next, func(msg *message.Message) error {
				again := withID(name, "")
				if copied {
					again = msg.Copy()
				}
				return r.way(msg.Context(), way).PublishAt(time.Now(), name, "reminders", again)
			})

			rows := r.takeRows("sekali_outbox_later")
			if len(rows) != 1 {
				r.Fatalf("%s: run %d wrote %d timers", way, run, len(rows))
			}
			next = rows[0]
			m := next.Metadata
			same(r, way, []string{m["sekali_cause_consumer"], m["sekali_cause_key"], m["correlation_id"]},
				[]string{"remind", key, name})
		}
	}
}

func chosenIDStays(r *rig) {
	key, err := inbox.ParseKey("json:/order")
	testkit.Must(r, err)
	r.deliver(middleware.Config{Consumer: "ship", Key: key}, withID("paid", `{"order":"7"}`), func(msg *message.Message) error {
		return r.way(msg.Context(), "Tx").Publish("shipments", withID("7", ""))
	})

	if id := r.takeRows("sekali_outbox")[0].Metadata["event_id"]; id != "7" {
		r.Errorf("the id is %q", id)
	}
}

func observedDuplicateKeepsItsIDs(r *rig) {
	for _, body := range []string{"a", "a", "conflict"} {
		r.deliver(middleware.Config{Consumer: "watch", Mode: inbox.Observe}, withID("e", body), func(msg *message.Message) error {
			return errors.Join(
				r.way(msg.Context(), "Tx").Publish("events", msg.Copy()),
				r.way(msg.Context(), "In").Publish("events", msg.Copy()))
		})
	}

	var ids []string
	distinct := make(map[string]bool)
	for _, msg := range r.takeRows("sekali_outbox") {
		ids = append(ids, msg.Metadata["event_id"])
		distinct[msg.Metadata["event_id"]] = true
	}
	if len(ids) != 6 || len(distinct) != 4 || distinct["e"] {
		r.Fatalf("ids: %q", ids)
	}
	same(r, "ids of the duplicate", ids[2:4], ids[:2])
}

func oneIDTwiceIsRefused(r *rig) {
	check := func(tx func() *outbox.Tx, id string) {
		testkit.Must(r, tx().PublishAt(time.Now(), id, "events", withID(id, "a")))
		wantError(r, tx().Publish("events", withID(id, "b")), "give each event its own")

		_, err := tx().Cancel(id)
		testkit.Must(r, err)
		testkit.Must(r, tx().Publish("events", withID(id, "b")))
		testkit.Must(r, tx().Publish("events", withID(id, "b")))
		testkit.Must(r, tx().Publish("others", withID(id, "c")))
		wantError(r, tx().Publish("events", withID(id, "c")), "give each event its own")
	}

	r.handle("twice", func(ctx context.Context) error {
		check(func() *outbox.Tx { return r.way(ctx, "Tx") }, "handler")
		return nil
	})

	tx, err := r.db.Begin()
	testkit.Must(r, err)
	defer func() { _ = tx.Rollback() }()
	check(func() *outbox.Tx { return r.outbox.In(tx) }, "producer")
}

func wantError(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}
