package keys

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

var scenarios = map[string]func(*rig){
	"resent": resent, "upgrade": upgrade, "sources": sources, "counters": counters, "unreadable": unreadable,
}

func TestAliases(t *testing.T) {
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			db, box, err := open(t)
			testkit.Must(t, err)

			onStore(t, box)
			t.Run("verdicts", func(t *testing.T) { verdicts(newRig(t, box), db) })
			t.Run("calls", func(t *testing.T) { onLedger(t, box, db) })
		})
	}

	t.Run("redis", func(t *testing.T) {
		options, err := redis.ParseURL(testkit.Start(t, "redis").URL())
		testkit.Must(t, err)
		client := redis.NewClient(options)
		defer client.Close()

		box, err := redisinbox.Open(t.Context(), client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		onStore(t, box)
	})
}

func onStore(t *testing.T, box *inbox.Inbox) {
	t.Helper()
	for name, scenario := range scenarios {
		t.Run(name, func(t *testing.T) { scenario(newRig(t, box)) })
	}
	t.Run("forget", func(t *testing.T) { forget(newRig(t, box)) })
	t.Run("batch", func(t *testing.T) { upgrade(newRig(t, box).inBatches()) })
	t.Run("one claim", func(t *testing.T) { oneClaim(newRig(t, box)) })
	t.Run("in a batch", func(t *testing.T) { inABatch(newRig(t, box).inBatches()) })
}

func onLedger(t *testing.T, box *inbox.Inbox, db *sql.DB) {
	t.Helper()
	testkit.Must(t, calls.Migrate(t.Context(), db))
	ledger, err := calls.Open(t.Context(), db)
	testkit.Must(t, err)
	box, err = ledger.Inbox(box, nil, "", calls.Config{})
	testkit.Must(t, err)

	for name, scenario := range scenarios {
		t.Run(name, func(t *testing.T) { scenario(newRig(t, box)) })
	}
	t.Run("unanswered", func(t *testing.T) { unanswered(newRig(t, box), ledger) })
}

func (r *rig) refused(want, got error) {
	r.t.Helper()
	if !errors.Is(got, want) {
		r.t.Fatalf("got %v, want %v", got, want)
	}
}

func resent(r *rig) {
	for _, s := range forms(r.t, "m") {
		again := s
		again.ID += "-again"
		r.ran(1, r.send(s), r.send(again), r.send(s))
	}

	r.ran(0, r.send(sent{"not-zipped", nil, []byte(`{"order":{"id":"zm"}}`)}))
	r.refused(inbox.ErrConflict, r.send(sent{"changed", nil, []byte(`{"total":1,"order":{"id":"nm"}}`)}))
}

func upgrade(r *rig) {
	for _, s := range forms(r.t, "up") {
		r.ran(1, r.sendOld(s), r.send(s), r.send(s))
	}

	// A copy that has met the old claim protects its resends.
	r.ran(1, r.sendOld(upper("e", "m")), r.send(upper("e", "m")), r.send(upper("e", "resent")))
}

func oneClaim(r *rig) {
	all := forms(r.t, "one")
	for _, s := range all {
		r.ran(1, r.send(s), r.send(s))
	}
	r.rows(len(all))
}

func inABatch(r *rig) {
	r.inside = func(ctx context.Context) error {
		if !txn.From(ctx).Batch {
			r.t.Error("a message with an alias ran alone")
		}
		return nil
	}
	oneClaim(r)
}

func (r *rig) rows(want int) {
	r.t.Helper()
	stats, err := r.box.Stats(r.t.Context(), r.name)
	if err != nil || stats.Claims != int64(want) {
		r.t.Fatalf("the consumer has %d rows (%v), want %d", stats.Claims, err, want)
	}
}

func sources(r *rig) {
	north, south := knative("/north", "17"), knative("/south", "17")
	r.ran(2, r.send(north), r.send(south), r.send(north), r.send(south))

	r.ran(1, r.sendOld(knative("/north", "18")))
	for range 2 {
		r.refused(keyalias.ErrAmbiguous, r.send(knative("/south", "18")))
	}
}

// counters sends events whose key is the alias of another one, and the reverse.
func counters(r *rig) {
	for _, want := range []int32{1, 0} {
		for _, s := range []sent{upper("1", "2"), upper("2", "3"), upper("3", "4"), upper("9", "1")} {
			r.ran(want, r.send(s))
		}
	}
	r.ran(0, r.send(upper("2", "resent")))
}

func unreadable(r *rig) {
	r.refused(inbox.ErrUnreadable, r.send(sent{ID: "m", Body: []byte(`{"order":{"id":1}`)}))

	camel := map[string]string{"eventId": "7"}
	r.refused(inbox.ErrUnreadable, r.send(sent{"0", camel, nil}))
	r.ran(1, r.send(sent{"7", camel, nil})) // the message ID is that ID
}

func (r *rig) forget(key string) {
	_, err := private.Of(r.box).Forget(r.t.Context(), inbox.Claim{Consumer: r.name, Key: key}, inbox.Note{Who: "ana", Why: "test"})
	testkit.Must(r.t, err)
}

func forget(r *rig) {
	s := upper("key", "alias")
	for _, key := range []string{"key", "alias"} {
		r.ran(1, r.sendPrevious(s), r.send(s))
		r.forget(key)
		r.rows(0)
	}

	// Nothing links these two claims.
	r.ran(1, r.sendOld(s), r.send(s))
	r.forget("key")
	r.forget("alias")
	r.ran(1, r.send(s))
}

// unanswered leaves a call open. No form of its message may send a second request.
func unanswered(r *rig, ledger *calls.Ledger) {
	lost := errors.New("the answer was lost")
	r.inside = func(context.Context) error { return lost }

	s := upper("new", "new1")
	r.refused(lost, r.send(s))
	r.wait(s, upper("new", "new2"), lower("new", "p"))
	r.ran(1)
	if open, err := ledger.List(r.t.Context(), calls.Filter{Key: "new"}); len(open) != 1 || open[0].Key != "new" {
		r.t.Errorf("calls of the key: %+v, %v", open, err)
	}

	old := upper("old", "old1")
	r.refused(lost, r.sendOld(old))
	r.wait(old)
	r.ran(1)

	r.refused(lost, r.send(knative("/north", "17")))
	r.refused(lost, r.send(knative("/south", "17")))
	r.ran(2)

	r.inside = func(context.Context) error { return calls.NotMade(lost) }
	r.refused(lost, r.sendOld(upper("back", "b")))
	r.inside = func(context.Context) error { return nil }
	r.ran(2, r.send(upper("back", "b")), r.send(upper("back", "b")), r.send(upper("back", "c")))
}

// wait checks that each message is neither acknowledged nor given up.
func (r *rig) wait(all ...sent) {
	r.t.Helper()
	for _, s := range all {
		if err := r.send(s); err == nil || inbox.ClassOf(err) == driver.Permanent {
			r.t.Fatalf("message %s does not wait: %v", s.ID, err)
		}
	}
}

func verdicts(r *rig, db *sql.DB) {
	ctx := r.t.Context()
	testkit.Must(r.t, dlq.Migrate(ctx, db))
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": r.box}})
	testkit.Must(r.t, err)

	zipped := forms(r.t, "v")[1]
	r.ran(4, r.sendPrevious(knative("/north", "17")), r.sendOld(knative("/north", "18")), r.sendOld(zipped), r.send(upper("e", "1")))

	for i, c := range []struct {
		dead sent
		key  string
		want dlq.Verdict
	}{
		{knative("/south", "17"), "17", dlq.Unknown},
		{knative("/south", "18"), "/south|18", dlq.Conflict},
		{zipped, "zv", dlq.Processed},
		{upper("e", "2"), "2", dlq.Processed},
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
