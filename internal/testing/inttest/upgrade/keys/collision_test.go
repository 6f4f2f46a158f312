package keys

import (
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

// collisions have an event whose key is the alias of another.
var collisions = map[string]func(*rig){
	"alias first": aliasFirst, "key first": keyFirst, "equal bodies": equalBodies, "copies": lostHeader,
	"new events": newEvents,
}

func TestAnAliasDoesNotTakeTheKeyOfAnotherEvent(t *testing.T) {
	each := func(t *testing.T, box, claims *inbox.Inbox) {
		t.Helper()
		run := func(name string, scenario func(*rig)) {
			t.Run(name, func(t *testing.T) {
				r := newRig(t, box)
				r.claims = claims
				scenario(r)
			})
		}
		for name, scenario := range collisions {
			run(name, scenario)
		}
		run("released alias", releasedAlias)
	}
	onAnyStore := func(t *testing.T, box *inbox.Inbox) {
		t.Helper()
		each(t, box, box)
		t.Run("batch", func(t *testing.T) { aliasFirst(newRig(t, box).inBatches()) })
		t.Run("batch, key first", func(t *testing.T) { keyFirst(newRig(t, box).inBatches()) })
		t.Run("forget", func(t *testing.T) { forgetOne(newRig(t, box)) })
		t.Run("drawn", func(t *testing.T) {
			r := newRig(t, box)
			drawn(r, r.send)
		})
	}

	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			db, box, err := open(t)
			testkit.Must(t, err)
			onAnyStore(t, box)
			t.Run("retention", func(t *testing.T) { aliasOutlivesTheSpare(newRig(t, box), db) })
			t.Run("verdicts", func(t *testing.T) { collidingVerdicts(newRig(t, box), db) })

			testkit.Must(t, calls.Migrate(t.Context(), db))
			ledger, err := calls.Open(t.Context(), db)
			testkit.Must(t, err)
			caller, err := ledger.Inbox(box, nil, "", calls.Config{})
			testkit.Must(t, err)
			t.Run("calls", func(t *testing.T) {
				each(t, caller, box)
				t.Run("open", func(t *testing.T) { openCalls(newRig(t, caller), box, db, ledger) })
			})
		})
	}

	t.Run("redis", func(t *testing.T) {
		options, err := redis.ParseURL(testkit.Start(t, "redis").URL())
		testkit.Must(t, err)
		client := redis.NewClient(options)
		defer client.Close()

		box, err := redisinbox.Open(t.Context(), client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		onAnyStore(t, box)
	})
}

func TestATableWithoutFingerprintsSkipsNoEventForItsAlias(t *testing.T) {
	db := testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Exec(t, db, `CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL,
		message_key VARCHAR(200) NOT NULL, processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP,
		PRIMARY KEY (consumer_name, message_key))`)
	testkit.Must(t, testinbox.Migrate(t, "sqlite", db))
	box, err := testinbox.Inbox(t, "sqlite", db, inbox.Config{Service: "shop"})
	testkit.Must(t, err)

	r := newRig(t, box)
	r.ran(1, r.send(zipped("2", "9")), r.send(zipped("2", "9")))
	r.refused(keyalias.ErrAmbiguous, r.send(zipped("1", "2")))
}

func plain(order, id string) sent { return sent{id, nil, []byte(`{"order":{"id":` + order + `}}`)} }

func zipped(order, id string) sent {
	var body bytes.Buffer
	w := gzip.NewWriter(&body)
	_, _ = w.Write(plain(order, id).Body)
	_ = w.Close()
	return sent{id, nil, body.Bytes()}
}

func lower(event, id string) sent {
	return sent{id, map[string]string{"event_id": event}, []byte("{}")}
}

func aliasFirst(r *rig) {
	r.ran(2, r.sendPrevious(zipped("1", "2")), r.send(plain("2", "m")))
	r.ran(0, r.send(zipped("1", "2")), r.send(plain("2", "m")), r.send(zipped("2", "n")), r.send(plain("1", "o")))
}

// newEvents collide without a row of an earlier release.
func newEvents(r *rig) {
	for _, want := range []int32{4, 0} {
		r.ran(want, r.send(zipped("1", "2")), r.send(plain("2", "m")), r.send(upper("4", "5")), r.send(upper("3", "4")))
	}
}

func keyFirst(r *rig) {
	for _, want := range []int32{2, 0} {
		r.ran(want, r.send(plain("2", "m")), r.send(zipped("1", "2")))
	}
	r.ran(0, r.send(zipped("2", "n")), r.send(plain("1", "o")))
}

// equalBodies differ only in their event IDs, so a collision would be a silent skip.
func equalBodies(r *rig) {
	r.ran(1, r.sendPrevious(upper("1", "2")))
	for _, want := range []int32{3, 0} {
		r.ran(want, r.send(upper("1", "2")), r.send(lower("2", "m")), r.send(lower("4", "n")), r.send(upper("3", "4")))
	}
	r.refused(inbox.ErrConflict, r.send(sent{"o", map[string]string{"event_id": "2"}, []byte("other")}))
}

// lostHeader sends copies that only the alias connects.
func lostHeader(r *rig) {
	r.ran(1, r.sendPrevious(upper("1", "2")), r.send(sent{"2", nil, []byte("{}")}))
	r.refused(inbox.ErrConflict, r.send(sent{"2", nil, []byte("other")}))
	r.ran(1, r.send(sent{"4", nil, []byte("{}")}), r.send(upper("3", "4")))

	withHeader := func(name, event string, s sent) sent {
		s.Headers = map[string]string{name: event}
		return s
	}
	r.ran(1, r.sendPrevious(withHeader("EVENT_ID", "5", plain("6", "m"))), r.send(plain("6", "m")))
	r.ran(1, r.send(withHeader("event_id", "u", plain("7", "u"))), r.send(zipped("7", "u")))
	r.ran(1, r.sendPrevious(zipped("8", "v")), r.send(withHeader("event_id", "v", plain("8", "v"))))
}

// releasedAlias has an alias whose claim does not name its source.
func releasedAlias(r *rig) {
	first := zipped("1", "2")
	own := inbox.Claim{Consumer: r.name, Key: "1", Fingerprint: inbox.Fingerprint(first.Body)}
	alias := own
	alias.Key = "2"
	r.insert(own, alias, link(own, "\xa32"), link(alias, "\xa11"))
	r.ran(0, r.send(first))

	r.ran(1, r.send(plain("2", "m")), r.send(plain("2", "n")), r.send(zipped("2", "o")))
	r.refused(inbox.ErrConflict, r.send(sent{"2", nil, []byte("other")}))
}

func forgetOne(r *rig) {
	r.ran(2, r.sendPrevious(zipped("1", "2")), r.send(plain("2", "m")))
	r.ran(2, r.send(plain("4", "n")), r.send(zipped("3", "4")))

	for _, c := range []struct {
		key              string
		forgotten, other sent
	}{
		{"1", zipped("1", "2"), plain("2", "m")},
		{"2", plain("2", "m"), zipped("1", "2")},
		{"3", zipped("3", "4"), plain("4", "n")},
		{"4", plain("4", "n"), zipped("3", "4")},
	} {
		r.forget(c.key)
		r.ran(0, r.send(c.other))
		r.ran(1, r.send(c.forgotten), r.send(c.forgotten))
	}
}

// drawn sends events whose keys and message IDs come from the same few numbers, in any form, two at a time. other
// gets the second one.
func drawn(r *rig, other func(sent) error) {
	const rounds, events = 4, 6
	random := rand.New(rand.NewPCG(38, 13))

	for round := range rounds {
		number := func(n int) string { return strconv.Itoa(round*events + n) }
		forms := [][2]func(key, id string) sent{{plain, zipped}, {lower, upper}}[round%2]

		for range 2 * events {
			var both sync.WaitGroup
			for _, send := range []func(sent) error{r.send, other} {
				s := forms[random.IntN(2)](number(random.IntN(events)), number(random.IntN(events)))
				both.Go(func() {
					if err := settled(send, s); err != nil {
						r.t.Errorf("round %d, message %s: %v", round, s.ID, err)
					}
				})
			}
			both.Wait()
		}

		for n := range events {
			testkit.Must(r.t, r.send(forms[0](number(n), "last")))
		}
		r.ran(events)
	}
}

// aliasOutlivesTheSpare: without the claim of the alias, a copy of the second event would not find its own.
func aliasOutlivesTheSpare(r *rig, db *sql.DB) {
	for i, second := range []sent{plain("2", "m"), zipped("4", "n")} {
		key := strconv.Itoa(2*i + 2)
		r.ran(1, r.sendPrevious(zipped("1"+key, key)))

		claim := inbox.Claim{Consumer: r.name, Key: key}
		old := "'2020-01-01 00:00:00'"
		if fmt.Sprintf("%T", db.Driver()) == "*sqlite.Driver" {
			old = "1577836800000"
		}
		_, err := db.ExecContext(r.t.Context(), fmt.Sprintf(
			"UPDATE processed_messages SET processed_at = %s WHERE consumer_name = '%s'", old, r.name))
		testkit.Must(r.t, err)
		r.ran(1, r.send(second))

		rows, err := r.box.Lookup(r.t.Context(), claim, keyalias.LinkOf(claim))
		testkit.Must(r.t, err)
		if rows[0].ProcessedAt.Year() == 2020 || !(&keyalias.KeyState{Key: rows[0], KeyLink: rows[1]}).Marked() {
			r.t.Errorf("a purge would delete the alias %s or its link: %+v", key, rows)
		}
	}
}

func collidingVerdicts(r *rig, db *sql.DB) {
	ctx := r.t.Context()
	testkit.Must(r.t, dlq.Migrate(ctx, db))
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": r.box}})
	testkit.Must(r.t, err)
	r.ran(5, r.sendPrevious(zipped("1", "2")), r.sendPrevious(upper("3", "4")), r.sendPrevious(zipped("5", "6")),
		r.send(plain("6", "m")), r.send(plain("8", "n")))

	for i, c := range []struct {
		dead sent
		key  string
		want dlq.Verdict
	}{
		{plain("2", "o"), "2", dlq.Unknown},
		{lower("4", "p"), "4", dlq.Unknown},
		{plain("6", "m"), "6", dlq.Processed},
		{zipped("7", "8"), "7", dlq.Unknown},
	} {
		msg := c.dead.message()
		msg.Metadata.Set(wire.HeaderReason, "failed")
		msg.Metadata.Set(wire.HeaderConsumer, r.name)
		msg.Metadata.Set(wire.HeaderLetterKey, c.key)
		testkit.Must(r.t, letters.Collector(dlq.CollectorConfig{Queue: r.name})(msg))

		stored, err := letters.Get(ctx, int64(i+1))
		testkit.Must(r.t, err)
		if got, err := letters.Judge(ctx, stored); err != nil || got[0].Verdict != c.want {
			r.t.Errorf("letter %s: %+v, %v, want %s", c.key, got, err, c.want)
		}
	}
}

// openCalls collide while the first of them has no answer.
func openCalls(r *rig, claims *inbox.Inbox, db *sql.DB, ledger *calls.Ledger) {
	r.claims = claims
	lost := errors.New("the answer was lost")
	fail := func(s sent, err error) {
		r.t.Helper()
		r.inside = func(context.Context) error { return err }
		r.refused(lost, r.send(s))
		r.inside = func(context.Context) error { return nil }
		r.ran(1)
	}
	waits := func(s sent) {
		r.t.Helper()
		r.wait(s)
		r.ran(0)
	}
	// asFormat8 moves the call of a key to its alias, and leaves a pointer. The numbers are sources of the rule.
	asFormat8 := func(key, alias string, source int) {
		const messageID = 4
		d, err := sqldb.Open(r.t.Context(), db, "sekali_calls")
		testkit.Must(r.t, err)
		testkit.Must(r.t, d.Write(r.t.Context(), func(q *sqldb.Tx) error {
			const row = " WHERE consumer = ? AND message_key = ?"
			var content []byte
			q.One([]any{&content}, "SELECT content_print FROM sekali_calls"+row, r.name, key)
			q.Exec("UPDATE sekali_calls SET message_key = ?, content_print = ?"+row,
				alias, identity.Origin{Source: messageID, Owner: source}.Stamp(content), r.name, key)
			q.Exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, content_print, call_key, answer, "+
				"searchable, until_at, key_until, requests, ahead, state) VALUES (?, ?, ?, ?, 'alias', ?, ?, ?, now(), 0, 0, 'open')",
				r.name, key, []byte{}, identity.Origin{Source: messageID}.Stamp(nil), []byte(alias), false, time.Hour)
			return nil
		}))
	}

	fail(zipped("1", "2"), lost)
	asFormat8("1", "2", 3)
	waits(plain("1", "o"))
	if open, err := ledger.List(r.t.Context(), calls.Filter{Key: "1", State: "open"}); len(open) != 1 || open[0].Key != "1" {
		r.t.Errorf("calls of key 1: %+v, %v", open, err)
	}
	waits(plain("2", "m"))
	waits(zipped("2", "n"))
	r.ran(1, r.send(zipped("9", "1")))

	fail(plain("4", "m"), lost)
	r.ran(1, r.send(zipped("3", "4")))
	waits(plain("4", "m")) // for its own call

	fail(upper("5", "6"), calls.NotMade(lost))
	asFormat8("5", "6", 1)
	r.ran(2, r.send(lower("6", "m")), r.send(lower("5", "n")), r.send(upper("5", "6")), r.send(lower("6", "o")))

	r.ran(1, r.sendPrevious(zipped("7", "8")))
	fail(plain("8", "m"), lost)
	waits(plain("8", "m"))
	open, err := ledger.List(r.t.Context(), calls.Filter{Key: "8", State: "open"})
	if err != nil || len(open) != 1 {
		r.t.Errorf("open calls of key 8: %+v, %v", open, err)
	}
}
