package procedure

import (
	"context"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// repeats is what the repeated events show about their producers' IDs, when they are compared with one receiver's claims.
type repeats struct {
	// reusedKey says that the receiver knows the key of a repeated event, but with other content. If a sequence gave that
	// key, it may have belonged to another event, whose repeat now has a new key. That cannot happen with a UUID.
	reusedKey bool
	// stableIDs has the kinds of event for which a repeat has met the claim of its first version.
	stableIDs map[eventKind]bool
}

// eventKind stands for the code that publishes an event.
type eventKind struct{ topic, eventType string }

func (r *receiver) kindOf(m *reconcile.Kept) eventKind {
	return eventKind{m.Topic, r.TypeOf(m)}
}

// readRepeats compares all events that the receiver's sources have repeated so far.
func readRepeats(ctx context.Context, r *receiver) (repeats, error) {
	found := repeats{stableIDs: make(map[eventKind]bool)}
	for _, d := range r.sources {
		visit := func(page []recovery.Sent) error {
			own, err := r.StatesOf(ctx, filter(page, isRepeated))
			found.add(r, d, own)
			return err
		}

		withheld := recovery.SentFilter{Topics: r.Topics, Bodies: true}
		if err := d.eachPage(ctx, d.store.Withheld(), &withheld, visit); err != nil {
			return repeats{}, err
		}
		sent := recovery.SentFilter{Topics: r.Topics, Bodies: true, Since: d.restore.At}
		if err := d.eachPage(ctx, d.store, &sent, visit); err != nil {
			return repeats{}, err
		}
	}

	return found, nil
}

// add takes account of further events of a restored producer.
func (found *repeats) add(r *receiver, producer *database, events []*reconcile.Kept) {
	for _, m := range events {
		if !isRepeated(m.Sent) {
			continue
		}

		if uuid.Validate(m.Key) != nil && r.Conflicts(m) {
			found.reusedKey = true
		}
		if m.ProcessedBefore(producer.restore.At) { // a later claim is that of the repeat itself
			found.stableIDs[r.kindOf(m)] = true
		}
	}
}

// hasStableIDs reports whether any event of a topic has come back under its old ID.
func (found *repeats) hasStableIDs(topic string) bool {
	for kind := range found.stableIDs {
		if kind.topic == topic {
			return true
		}
	}

	return false
}

func isRepeated(m recovery.Sent) bool { return m.Message.Metadata[wire.HeaderRepeated] != "" }
