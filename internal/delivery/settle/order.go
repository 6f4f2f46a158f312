package settle

import (
	"context"
	"errors"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Ordering is what package order gives a consumer.
type Ordering interface {
	// Bind checks a registered consumer, and releases its held messages until ctx ends.
	Bind(ctx context.Context, c Ordered) (Sequencer, error)
}

// Ordered describes a consumer to an Ordering.
type Ordered struct {
	Inbox    *inbox.Inbox
	Consumer string
	Logger   *slog.Logger
	// Release publishes messages to the consumer's queue. A nil error means confirmed.
	Release func(ctx context.Context, msgs []letter.Held) []error
	// Recovery says when held messages must stay where they are. It may be nil.
	Recovery *recovery.Link
}

// Sequencer settles the deliveries of one ordered consumer, in place of Delivery.Settle.
type Sequencer interface {
	Settle(ctx context.Context, m Holdable)
}

// Holdable is a message that can be stored and handled later.
type Holdable interface {
	inbox.Message
	// Held returns the message as it is stored.
	Held() letter.Held
	// Revive returns a stored message for the same handler. Settling it tells the broker nothing.
	Revive(h letter.Held) (Holdable, error)
	// SettleInTurn calls Delivery.SettleInTurn, and reports whether the message was acknowledged.
	SettleInTurn(t Turn) bool
}

// Handler runs inside a claim.
type Handler = func(ctx context.Context) error

// Attempt runs a handler inside the claim of a message.
type Attempt func(handle Handler) (inbox.Claim, inbox.Outcome, error)

// Turn is the position of one message in the sequence of its group.
type Turn interface {
	// Run lets handle run only if all earlier numbers are done.
	Run(ctx context.Context, attempt Attempt, handle Handler) (inbox.Outcome, error)
	// Describe adds the place to the reason of a dead letter.
	Describe(reason error) error
}

// Results of Turn.Run that say nothing about the handler.
var (
	ErrHeld      = errors.New("the message is stored until its turn")
	ErrHeldLimit = errors.New("the limit of held messages is reached")
	ErrUnordered = errors.New(errortext.Unordered)
)

// ErrOrderedBatch refuses Order for a batch handler.
var ErrOrderedBatch = errors.New("a batch handler cannot have an Order: handle one message at a time")

// Bind starts the ordering of a consumer. c needs only Consumer and Release.
func (s *Settler) Bind(ctx context.Context, o Ordering, c Ordered) (Sequencer, error) {
	if s.config.ProcessUnclaimed {
		return nil, driver.ConfigErrorf("start ordering", "ordered messages need a key: remove ProcessUnclaimed")
	}

	c.Inbox, c.Logger, c.Recovery = s.config.Inbox, s.config.Logger, s.config.Recovery
	return o.Bind(ctx, c)
}

// SettleInTurn is Settle for an ordered consumer. t is nil if the message has no group.
func (d *Delivery) SettleInTurn(t Turn) {
	d.position = t
	d.Settle()
}

// tryInTurn runs an ordered message once.
func (d *Delivery) tryInTurn(ctx context.Context, handle Handler) (inbox.Outcome, error) {
	return d.position.Run(ctx, func(handle Handler) (inbox.Claim, inbox.Outcome, error) {
		out, err := d.once(ctx, &d.claim, d.message, func(ctx context.Context) error {
			d.enter(txn.ScopeOf(ctx)) // an early message never reaches its handler, and may fail to be stored
			return handle(ctx)
		})
		return d.claim, out, err
	}, handle)
}

// decideInTurn is decideAfterRun for an ordered message. Messages that never reach the handler cost no attempt, and neither open
// nor close the circuit breaker.
func (d *Delivery) decideInTurn(out inbox.Outcome, err error) decision {
	d.noteFailure(err)
	switch {
	case errors.Is(err, ErrHeld):
		return decision{action: ack}
	case errors.Is(err, ErrUnordered):
		next := decision{action: deadLetter, reason: err}
		d.count(out, err, next)
		return next
	case !errors.Is(err, ErrHeldLimit):
		return d.decideAfterRun(out, err)
	}

	next := d.config.Policy.afterTransient(runResult{err: err, waits: d.facts.Waits, final: true})
	d.facts.Waits++
	return next
}
