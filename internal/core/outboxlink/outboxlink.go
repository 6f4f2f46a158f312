// Package outboxlink shows Sekali's own packages the parts of an outbox, without adding public names to it. Released
// settings, such as router.Config.Outbox, hold the outbox in an interface that cannot get further methods.
package outboxlink

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// Parts are set when the outbox is opened, and never change.
type Parts struct {
	// Recovery leads to the recovery's tables in the outbox's database.
	Recovery *recovery.Link
	// Sends has the topics that the relay has sent to.
	Sends *Sends
	// Rewiring is set by a service, and read by its relay.
	Rewiring *Rewiring
	// Setbacks reads what holds up the running relays, in any process. It needs no migration, and is a few seconds
	// behind. Relays of older releases report nothing.
	Setbacks func(ctx context.Context) ([]history.Setback, error)
}

// Rewiring is the state of a service's move from a middleware.Stack, or back. The Stack's relay has another target, may
// not name its service, and ends if it sees the service's relay lead. So it goes first while both versions run.
type Rewiring struct {
	// Moved lets the relay stand by for a relay that may be the Stack's.
	Moved atomic.Bool
	// Back makes the relay leave the lease free.
	Back atomic.Bool
}

// Link is embedded in an outbox.Outbox. A user's wrapper that embeds the outbox keeps it.
type Link struct{ parts *Parts }

// To returns the value to embed.
func To(parts *Parts) Link { return Link{parts} }

func (l Link) outboxParts() *Parts { return l.parts }

type linked interface{ outboxParts() *Parts }

// Of returns the parts of an outbox. Users may implement an outbox themselves. For such an outbox, and for nil, Recovery
// and Sends are nil, and Setbacks reports none.
func Of(outbox any) *Parts {
	if o, ok := outbox.(linked); ok && o.outboxParts() != nil {
		return o.outboxParts()
	}

	return &Parts{Setbacks: func(context.Context) ([]history.Setback, error) { return nil, nil }}
}

// OfConfigured is Of for the Outbox in a user's configuration. It warns about an outbox that embeds no Link.
func OfConfigured(outbox any, log *slog.Logger) *Parts {
	if _, ok := outbox.(linked); !ok && outbox != nil {
		log.Warn("the Outbox is not an *outbox.Outbox, so even with KeepSent its consumers ignore sekali recover and "+
			"leave no receipts: if it is a wrapper, embed *outbox.Outbox in it", "type", fmt.Sprintf("%T", outbox))
	}

	return Of(outbox)
}
