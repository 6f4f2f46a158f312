package outbox_test

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestKeepSentDerivesIDs(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for database := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			shared := withoutBroker(t, database)
			_, err := outbox.Open(t.Context(), shared.db, outbox.Config{KeepSent: time.Hour})
			wantError(t, err, "sekali migrate --apply")

			testkit.Must(t, recovery.Tables.Migrate(t.Context(), shared.db))
			shared.outbox, err = outbox.Open(t.Context(), shared.db, outbox.Config{KeepSent: time.Hour})
			testkit.Must(t, err)

			for name, test := range map[string]func(*rig){
				"second run":   secondRunKeepsItsIDs,
				"renames":      renamesKeepTheIDs,
				"trimmed log":  renamesNeedNoAuditLog,
				"second event": secondDefaultEventIsRefused,
				"UUID":         uuidIsNoDeclaration,
				"not derived":  withoutAClaimIDsAreNew,
				"first time":   firstTimeIsPassedOn,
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

// This is the quick part of TestKeepSentDerivesIDs.
func TestEachRunOfAClaimDerivesTheSameIDs(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), r.db))

	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{KeepSent: time.Hour})
	testkit.Must(t, err)

	secondRunKeepsItsIDs(r)
}

// idsOf handles a key as after a restore, publishes one event of each type, and returns their IDs by type.
func (r *rig) idsOf(name, key string, types ...string) map[string]string {
	r.Helper()
	r.deliver(middleware.Config{Consumer: name}, withID(key, ""), func(cause *message.Message) (err error) {
		for _, kind := range types {
			msg := event(cause.Context(), "", kind)
			msg.Metadata.Set("amqp-type", kind)
			err = errors.Join(err, r.outbox.Publish("events", msg))
		}
		return err
	})
	_, err := private.Of(r.box).Forget(r.Context(), inbox.Claim{Consumer: name, Key: key}, note)
	testkit.Must(r, err)

	ids := make(map[string]string)
	for _, msg := range r.takeRows("sekali_outbox") {
		ids[string(msg.Payload)] = msg.Metadata["event_id"]
	}
	if len(ids) != len(types) {
		r.Fatalf("the types %q gave %q", types, ids)
	}
	return ids
}

func secondRunKeepsItsIDs(r *rig) {
	first, second := r.idsOf("again", "k", "A"), r.idsOf("again", "k", "B", "A")
	if first["A"] != second["A"] || second["A"] == second["B"] {
		r.Errorf("first run %q, second run %q", first, second)
	}

	for _, other := range []map[string]string{r.idsOf("again", "l", "A"), r.idsOf("other", "k", "A")} {
		if other["A"] == first["A"] {
			r.Errorf("another key or consumer has the ID %s, too", first["A"])
		}
	}
}

// Older releases store no origin, and leave only the audit log.
func renamesKeepTheIDs(r *rig) {
	checkRenames(r, "a", "b", "c", "UPDATE sekali_consumers SET origin = NULL")
}

func renamesNeedNoAuditLog(r *rig) { checkRenames(r, "x", "y", "z", "DELETE FROM sekali_actions") }

func checkRenames(r *rig, a, b, c, afterRename string) {
	want := r.idsOf(a, "k", "A")
	rename := func(from, to string) {
		r.box.Ended(r.Context(), from)
		_, err := r.box.Rename(r.Context(), from, to, inbox.Note{Who: "ada", Why: "test", Stopped: true})
		testkit.Must(r, err)
		_, err = r.box.Change(r.Context(), to, inbox.Change{Queue: &to}, note)
		testkit.Must(r, err)
		testkit.Exec(r, r.db, afterRename)
	}

	for _, names := range [][2]string{{a, b}, {b, a}, {a, c}} {
		rename(names[0], names[1])
		if got := r.idsOf(names[1], "k", "A"); !maps.Equal(got, want) {
			r.Errorf("renamed from %s to %s: %q, want %q", names[0], names[1], got, want)
		}
	}

	testkit.Must(r, r.box.Register(r.Context(), inbox.Consumer{Name: a, Queue: "new " + a}))
	_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: a, Key: "k"}, func(ctx context.Context) error {
		msg := event(ctx, "", "A")
		msg.Metadata.Set("amqp-type", "A")
		return r.outbox.Publish("events", msg)
	})
	testkit.Must(r, err)
	if id := r.takeRows("sekali_outbox")[0].Metadata["event_id"]; id == want["A"] {
		r.Errorf("a new consumer with a former name has the IDs of the old one")
	}
}

func secondDefaultEventIsRefused(r *rig) {
	const fix = "set Topic.EventID"
	undo := errors.New("undo")

	r.handle("two events", func(ctx context.Context) error {
		one := func() *message.Message { return event(ctx, "", "equal") }
		wantError(r, r.outbox.Publish("events", one(), one()), fix)

		err := inbox.Savepoint(ctx, func(ctx context.Context) error {
			return errors.Join(r.outbox.Publish("events", event(ctx, "", "undone")), undo)
		})
		wantError(r, err, undo.Error())

		testkit.Must(r, r.way(ctx, "Tx").PublishAt(time.Now(), "timer", "events", one()))
		wantError(r, r.outbox.Publish("events", one()), fix)
		_, err = r.way(ctx, "Tx").Cancel("timer")
		testkit.Must(r, err)

		testkit.Must(r, r.outbox.Publish("events", one()))
		wantError(r, r.outbox.Publish("events", one()), fix)
		testkit.Must(r, r.outbox.Publish("others", one()))
		return r.way(ctx, "Tx").Publish("events", withID("chosen", ""))
	})

	if rows := r.takeRows("sekali_outbox"); len(rows) != 3 || rows[2].Metadata["event_id"] != "chosen" {
		r.Errorf("%d rows: %v", len(rows), rows)
	}
}

func uuidIsNoDeclaration(r *rig) {
	r.handle("by UUID", func(ctx context.Context) error {
		wantError(r, r.way(ctx, "In").Publish("events", message.NewMessage("random", nil)), "set the header event_id")
		return nil
	})

	testkit.Must(r, r.outbox.In(r.db).Publish("events", message.NewMessage("producer", nil)))
	if rows := r.takeRows("sekali_outbox"); len(rows) != 1 || rows[0].Metadata["event_id"] != "producer" {
		r.Errorf("rows: %v", rows)
	}
}

func withoutAClaimIDsAreNew(r *rig) {
	twice := func(ctx context.Context) error {
		return r.outbox.Publish("events", event(ctx, "", ""), event(ctx, "", ""))
	}
	testkit.Must(r, r.box.InTx(r.Context(), twice))
	for _, body := range []string{"one", "another with its key"} {
		r.deliver(middleware.Config{Consumer: "trial", Mode: inbox.Observe}, withID("e", body), func(msg *message.Message) error {
			return twice(msg.Context())
		})
	}

	ids := make(map[string]bool)
	for _, msg := range r.takeRows("sekali_outbox") {
		ids[msg.Metadata["event_id"]] = true
	}
	if len(ids) != 6 {
		r.Errorf("6 events have %d IDs", len(ids))
	}
}

func firstTimeIsPassedOn(r *rig) {
	began := time.Now().Truncate(time.Millisecond)
	old := began.Add(-48 * time.Hour)
	firstOf := func(table string) time.Time {
		at, _ := wire.ParseFirstTime(r.takeRows(table)[0].Metadata[wire.HeaderFirstTime])
		return at
	}

	for header, inherited := range map[string]bool{wire.FormatFirstTime(old): true, "": false, "soon": false, "9999-01-01T00:00:00Z": false} {
		cause := withID("first "+header, "")
		cause.Metadata.Set(wire.HeaderFirstTime, header)
		r.deliver(middleware.Config{Consumer: "times"}, cause, func(msg *message.Message) error {
			tx := r.way(msg.Context(), "Tx")
			return errors.Join(tx.Publish("events", msg.Copy()), tx.PublishAt(time.Now().Add(time.Hour), "", "timers", msg.Copy()))
		})

		event, timer := firstOf("sekali_outbox"), firstOf("sekali_outbox_later")
		if inherited && !event.Equal(old) || !inherited && (event.Before(began) || event.After(time.Now())) {
			r.Errorf("the cause has %q, and its event %s", header, event)
		}
		if delay := timer.Sub(event); (delay - time.Hour).Abs() > time.Since(began)+time.Second {
			r.Errorf("the cause has %q, and its timer of an hour is %s later than its event", header, delay)
		}
	}
}
