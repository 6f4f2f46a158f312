package outbox_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestErasedMessagesAreNotSent(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		keys := []string{"ada & co", "ada"}
		for _, key := range keys {
			r.handle(key, func(ctx context.Context) error {
				tx, err := r.outbox.Tx(ctx)
				testkit.Must(r, err)
				return errors.Join(tx.Publish("no such queue", event(ctx, "", "address")), tx.PublishAt(time.Now().Add(time.Hour), "reminder", "events", event(ctx, "", "address")))
			})
		}
		stop := r.relay(r.target)
		r.eventually("the broker refuses them", func() bool {
			all, err := r.outbox.Aside(r.Context(), 0, 10)
			testkit.Must(r, err)
			return len(all) == len(keys)
		})
		stop()
		r.write("events", keys...)

		if n, err := r.outbox.Erase(r.Context(), keys[0], note); err != nil || n != 3 {
			r.Errorf("erased %d, %v; want one that waits, one for later and one that was set aside", n, err)
		}
		for i, want := range []int{0, 3} {
			if left, err := r.outbox.Unsent(r.Context(), keys[i]); err != nil || len(left) != want {
				r.Errorf("%d messages of %q are left, %v; want %d", len(left), keys[i], err, want)
			}
		}
	})
}

func TestRetriesAreErasedByKeyOrCause(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		const key = "ada & co"
		for own, metadata := range map[string]message.Metadata{
			key:      {},
			"caused": {wire.HeaderCausePath: wire.Lineage{{Consumer: "stock", Key: key}}.String()},
			"shared": {wire.HeaderCorrelation: key},
		} {
			metadata.Set(wire.HeaderQueue, "stock")
			metadata.Set(outboxrow.RetryKey, inbox.StoredKey(own))
			testkit.Must(r, r.outbox.StoreOldRetry(r.Context(), &message.Message{Metadata: metadata}, time.Hour))
		}

		if n, err := outboxlink.Of(r.outbox).EraseCaused(r.Context(), key, note); err != nil || n != 2 {
			r.Errorf("erased %d, %v; want 2", n, err)
		}
		if left, err := r.outbox.Unsent(r.Context(), key); err != nil || len(left) != 1 || left[0].Key != "shared" {
			r.Errorf("left: %+v, %v", left, err)
		}
	})
}

// TestNothingChangesWithoutItsLine checks that a change and its line in the list of changes are one transaction.
func TestNothingChangesWithoutItsLine(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.relay(r.target)
		r.write("no such queue", "a", "b")
		r.empty()
		aside, err := r.outbox.Aside(r.Context(), 0, 10)
		testkit.Must(r, err)
		changes := map[string]func() error{
			"outbox retry":   func() error { return r.outbox.Retry(r.Context(), note, aside[0].ID) },
			"outbox discard": func() error { return r.outbox.Discard(r.Context(), note, aside[1].ID) },
			"erase":          func() error { _, err := r.outbox.Erase(r.Context(), "b", note); return err },
		}
		_, err = r.db.Exec("ALTER TABLE sekali_actions RENAME COLUMN detail TO gone")
		testkit.Must(r, err)
		for what, change := range changes {
			if change() == nil {
				r.Errorf("%s needs no list of changes", what)
			}
		}
		if left, err := r.outbox.Aside(r.Context(), 0, 10); err != nil || len(left) != 2 {
			r.Errorf("%d messages are left, %v; want 2", len(left), err)
		}
		_, err = r.db.Exec("ALTER TABLE sekali_actions RENAME COLUMN gone TO detail")
		testkit.Must(r, err)
		for _, what := range []string{"outbox retry", "outbox discard", "erase"} {
			testkit.Must(r, changes[what]())
		}
		actions, err := private.Of(r.box).Actions(r.Context(), 10)
		testkit.Must(r, err)
		for i, want := range []driver.Action{
			{Action: "erase", Key: wire.HashKey("b")}, {Action: "outbox discard", Key: "b"}, {Action: "outbox retry", Key: "a"},
		} {
			if a := actions[i]; a.Action != want.Action || a.Key != want.Key || a.Who != note.Who {
				r.Errorf("action %d is %+v, want %+v", i, a, want)
			}
		}
	})
}
