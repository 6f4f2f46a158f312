package letter

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/broker"
)

type resendKey struct{}

// Resend describes a publish that sends a consumed message again. It is in the context, because that is all that passes
// through users' wrappers of a publisher or a broker without becoming a header.
type Resend struct {
	// Queue says that a topic of this name is a queue, and that the message needs our headers.
	Queue string
	// Released reports that the message was held for its turn.
	Released bool
	// Direct says that no other route may be tried, because another queue could take the message.
	Direct bool
	// Key is the idempotency key of a delayed retry, by which operators find it while it waits.
	Key string
	// MayProbe lets a delayed retry run early if it holds up its lane.
	MayProbe bool
	// KeepRoutingKey says that the consumer has no Sekali, which would restore the first routing key from a header. So
	// the message must arrive with that key. See wire.RedriveExchange.
	KeepRoutingKey bool
}

// In returns the context for the publish.
func (r Resend) In(ctx context.Context) context.Context {
	return context.WithValue(ctx, resendKey{}, r)
}

// ResendOf returns the zero Resend for an ordinary publish.
func ResendOf(ctx context.Context) Resend {
	r, _ := ctx.Value(resendKey{}).(Resend)
	return r
}

// ToQueue sets Resend.Queue for a retry, a dead letter or a redrive.
func ToQueue(ctx context.Context, queue string) context.Context {
	r := ResendOf(ctx)
	r.Queue = queue
	return r.In(ctx)
}

// IsQueue reports whether ToQueue has marked ctx for this topic.
func IsQueue(ctx context.Context, topic string) bool {
	return topic != "" && ResendOf(ctx).Queue == topic
}

// Copy returns a copy of a consumed message. If its delivery is Ported, the copy is marked for copyid.Renew.
func Copy(consumed *message.Message) *message.Message {
	msg := consumed.Copy()
	if inbound.From(consumed.Context()).Ported() {
		copyid.Mark(msg)
	}

	return msg
}

// ErrNoHandler marks an event that a broker within one process has no use for. It may be meant for another service, so
// it is set aside without an error in the log.
var ErrNoHandler = broker.Refused.Errorf("no handler in this process gets it")

// ErrRouteUnknown marks an event for which a transport could not look up the queues. It waits as an event without a
// queue does, but it is never dropped, because it may have a reader.
var ErrRouteUnknown = fmt.Errorf("%w, as far as is known", broker.ErrNoRoute)

// ErrNotBegun marks a message whose turn came after its context had ended. It says nothing about its topic.
var ErrNotBegun = broker.NotSent.Errorf("the publish did not begin")
