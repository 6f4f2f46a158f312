// Package outboxlink shows Sekali's own packages the parts of an outbox, without adding public names to it.
package outboxlink

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Parts are set when the outbox is opened, and never change.
type Parts struct {
	// Recovery leads to the recovery's tables in the outbox's database.
	Recovery *recovery.Link
	// Sends has the topics that the relay has sent to.
	Sends *Sends
	// Written collects the topics that this process publishes to, while it is not nil. A service sets it until its start.
	Written *atomic.Pointer[TopicSet]
	// TookOver is set by a Watermill application whose consumers come from a program with its own router. The relay of that
	// program has another target, may not name its service, and ends if it sees another relay lead. So the application's relay
	// stands by while both versions run.
	TookOver *atomic.Bool
	// Setbacks reads what holds up the running relays, in any process. It is a few seconds
	// behind. Relays of older releases report nothing.
	Setbacks func(ctx context.Context) ([]history.Setback, error)
	// Optional names the topics that may lack a reader.
	Optional OptionalTopics
	// RefusedTopic returns the topic of the messages that the broker refused, or "" unless there is exactly one.
	RefusedTopic func(ctx context.Context) (string, error)
	// PublishAsIs writes a message in the transaction of its context. It adds no event_id and no other metadata.
	PublishAsIs func(topic string, msg *message.Message) error
	// Refusals has the refused writes of the outbox's pool.
	Refusals *join.Refusals
	// Readers gets each consumer of a service before it subscribes.
	Readers Readers

	// The last parts serve the operators' tools.

	Bounded *Bounded
	Later   Later
	// Unrouted names the topics that wait for a queue.
	Unrouted func(ctx context.Context) ([]string, error)
	// CountParked counts the set-aside messages that leave by themselves once a queue takes them.
	CountParked func(ctx context.Context) (int64, error)
	// Refused lists the messages that the broker refused.
	Refused func(ctx context.Context, after int64, limit int) ([]letter.Refused, error)
	// EraseCaused deletes the unsent and kept messages that have a key, or that its message caused.
	EraseCaused func(ctx context.Context, key string, n inbox.Note) (deleted int64, err error)
}

// Bounded has the operators' reads with a limit on the rows of each table. The limit 0 means all rows.
type Bounded struct {
	// Waiting counts the messages that are next to be sent. A count that reaches the limit is a lower bound.
	Waiting func(ctx context.Context, limit int) (n int64, oldest time.Time, err error)
	// Timers counts the timers that are due last. It needs a limit.
	Timers func(ctx context.Context, limit int) (Timers, error)
	// Unsent searches the newest rows. partial says that there are older rows.
	Unsent func(ctx context.Context, key string, newest int) (found []letter.Unsent, partial bool, err error)
}

// Timers are the scheduled messages that are not due yet. Retries are not among them.
type Timers struct {
	Count int64 `json:"count"`
	// Last is when the last timer is due.
	Last time.Time `json:"last,omitzero"`
	// Partial says that Count is a lower bound.
	Partial bool `json:"partial,omitempty"`
}

// Link is embedded in an outbox.Outbox. A user's wrapper that embeds the outbox keeps it.
type Link struct{ parts *Parts }

// To returns the value to embed.
func To(parts *Parts) Link { return Link{parts} }

func (l Link) outboxParts() *Parts { return l.parts }

type linked interface{ outboxParts() *Parts }

// IsLinked reports whether a value is an *outbox.Outbox, or embeds one.
func IsLinked(outbox any) bool {
	_, ok := outbox.(linked)
	return ok
}

// Of returns the parts of an outbox. They are empty for any other value.
func Of(outbox any) *Parts {
	if o, ok := outbox.(linked); ok && o.outboxParts() != nil {
		return o.outboxParts()
	}

	return &Parts{}
}
