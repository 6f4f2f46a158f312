package recovery

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Gate is all that the handling of a message sees of a recovery: the phase says whether the message may run, and a
// receipt says what became of it.
type Gate interface {
	// On reports whether KeepSent is set. Without it, the phase is Done and receipts are dropped.
	On() bool
	// Restore returns the latest restore as it was at most Notice ago. It may need a connection.
	Restore(ctx context.Context) (Restore, error)
	// RestoreSince returns the latest restore as it was at a time, or later. On must be true.
	RestoreSince(ctx context.Context, since time.Time) (Restore, error)
	// Known returns the latest restore that was read. It never waits.
	Known() (r Restore, fresh bool)
	// Note replaces the receipt of an event. It never waits.
	Note(consumer, eventID string, r Receipt)
	// Defer stores a message that returns to its queue after the recovery. namesQueue says that the message's
	// subscriber has named that queue.
	Defer(ctx context.Context, msg *message.Message, namesQueue bool) error
}

// NewGate returns the Gate of a link. If l is nil, the Gate admits every message.
func NewGate(l *Link) Gate { return gate{l} }

type gate struct{ *Link }

// Defer implements Gate.
func (g gate) Defer(ctx context.Context, msg *message.Message, namesQueue bool) error {
	store, err := g.Store(ctx)
	if err != nil {
		return err
	}

	return store.ToQueue(g.Owner).Defer(ctx, msg, namesQueue)
}
