package cqrs

import (
	"context"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// only passes messages of one type to the handler, and returns err for the others.
func only(name string, err error) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if marshaler.NameFromMessage(msg) != name {
				return nil, err
			}
			return h(msg)
		}
	}
}

func taken(ctx context.Context, e *Take) error { return effect(ctx, e.Item) }

func remembered(ctx context.Context, e *Forgotten) error { return effect(ctx, e.Item) }

// both runs a test with an event processor and with a group processor.
func both(t *testing.T, f func(w *world, group bool)) {
	for name, group := range map[string]bool{"single": false, "group": true} {
		t.Run(name, func(t *testing.T) { f(newWorld(t), group) })
	}
}

func TestEventTakesEffectOnce(t *testing.T) {
	both(t, func(w *world, group bool) {
		stop := w.release(eventsOf(w, group, false, taken))
		for range 3 {
			w.send("sold-1", Take{"lamp"})
		}
		w.came(inbox.Processed, inbox.Duplicate, inbox.Duplicate)
		stop()
		w.noLetter()
		w.books(1, 1)
	})
}

// With AckOnUnknownEvent, an event without a handler leaves no claim. So a later release that has a handler processes a copy.
func TestAckedUnknownEventLeavesNoClaim(t *testing.T) {
	both(t, func(w *world, group bool) {
		stop := w.release(eventsOf(w, group, true, taken))
		w.send("event-1", Forgotten{"lamp"})
		w.came(inbox.Unclaimed)
		stop()
		w.noLetter()
		w.books(0, 0)

		stop = w.release(eventsOf(w, group, true, remembered))
		w.send("event-1", Forgotten{"lamp"})
		w.came(inbox.Processed)
		stop()
		w.books(1, 1)
	})
}

func TestUnknownEventBecomesADeadLetter(t *testing.T) {
	both(t, func(w *world, group bool) {
		stop := w.release(eventsOf(w, group, false, taken))
		w.send("event-1", Forgotten{"lamp"})
		runs := []inbox.Outcome{inbox.Failed, inbox.Failed, inbox.Failed}
		if group { // its types are declared, so the first run shows that no other can succeed
			runs = runs[:1]
		}
		w.came(runs...)
		letter := w.letter()
		stop()
		if r := letter.Error; !strings.Contains(r, "Forgotten") {
			w.Errorf("the reason is %q, want the event's name in it", r)
		}
		w.books(0, 0)

		stop = w.release(eventsOf(w, group, false, remembered))
		w.send("event-1", Forgotten{"lamp"})
		w.came(inbox.Processed)
		stop()
		w.books(1, 1)
	})
}

func TestSkippedEventLeavesNoClaim(t *testing.T) {
	both(t, func(w *world, group bool) {
		stop := w.release(eventsOf(w, group, false, taken), only("Take", inbox.Skip))
		w.send("event-1", Forgotten{"lamp"})
		w.came(inbox.Unclaimed)
		w.send("event-2", Take{"lamp"})
		w.came(inbox.Processed)
		stop()
		w.noLetter()
		w.books(1, 1)

		stop = w.release(eventsOf(w, group, false, remembered))
		w.send("event-1", Forgotten{"lamp"})
		w.came(inbox.Processed)
		stop()
		w.books(2, 2)
	})
}
