package mill

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// arrival says how a message came from its Pub/Sub.
type arrival struct {
	handler *Handler
	values  valuer      // of the Pub/Sub and of the subscriber's decorators
	ran     atomic.Bool // an earlier attempt has reached the handler
}

// arrivalKey is the context key under which an arrival passes through the claim.
type arrivalKey struct{}

func (a *arrival) addTo(ctx context.Context) context.Context {
	return context.WithValue(ctx, arrivalKey{}, a)
}

// arrivalOf makes up an arrival for a message from the database, such as a retry.
func (c *Consumer) arrivalOf(ctx context.Context) (*arrival, error) {
	if live, ok := ctx.Value(arrivalKey{}).(*arrival); ok {
		return live, live.handler.awaitProbe() // a handler that RunHandlers adds subscribes before it has its chain
	}

	d, _ := broker.DeliveryOf(ctx)
	h := c.HandlerOf(cmp.Or(d.Route, c.Name)) // a retry that an earlier release has left in the outbox names only its queue
	if h == nil {
		return nil, inbox.Permanent(fmt.Errorf("the message is from topic %q, but its consumer has handlers for %q: "+
			"add a handler for it, and redrive", d.Route, c.Topics()))
	}

	return &arrival{handler: h, values: context.Background()}, h.awaitProbe()
}

// handlerContext adds the values that the application's code would find in a message's context without Sekali.
func (c *Consumer) handlerContext(ctx context.Context, from *arrival, msg *message.Message) context.Context {
	kept := parseLaneValues(msg.Metadata[wire.HeaderLaneValues])
	return layered{Context: ctx, before: from.handler.names, after: &pubSubValues{values: from.values, kept: kept, consumer: c}}
}

// contextOfReturned returns the context in which a returned message is published. If the handler has derived the
// message's own context from this attempt, its values replace the claim's, as a child span replaces its parent.
func (a *attempt) contextOfReturned(claim, own context.Context) context.Context {
	values := withoutClaim{valuesOf(own)}
	if own.Value(attemptKey{}) == a {
		return layered{Context: claim, before: values, after: a.handler.names}
	}

	return layered{Context: claim, before: a.handler.names, after: values}
}

// withoutClaim hides Sekali's transaction in a context, which may belong to another handler or to an ended savepoint.
type withoutClaim struct{ values valuer }

// Value implements valuer.
func (w withoutClaim) Value(key any) any {
	switch key.(type) {
	case txn.Key, driver.HandleKey, attemptKey, passKey, marksKey, innerChainKey, everyInstanceKey, asIsKey:
		return nil
	default:
		return w.values.Value(key)
	}
}

// valuesOf is context.WithoutCancel for a context whose Value we call. On its own, that context allocates for each
// lookup. Inside another context of its package, it does not.
func valuesOf(ctx context.Context) context.Context {
	type unusedKey struct{}
	return context.WithValue(context.WithoutCancel(ctx), unusedKey{}, nil)
}

type valuer interface{ Value(key any) any }

// layered is the context of a transaction with further values, which are looked up before or after its own.
// Contexts are compared, so both valuers must be comparable.
type layered struct {
	context.Context

	before, after valuer
}

// Value implements context.Context.
func (l layered) Value(key any) any {
	if v := l.before.Value(key); v != nil {
		return v
	}
	if v := l.Context.Value(key); v != nil {
		return v
	}

	return l.after.Value(key)
}

// transaction is what watermill-sql puts into a message's context.
type transaction interface {
	Commit() error
	Rollback() error
}

// pubSubValues shows a handler the context values of its Pub/Sub. It hides a transaction, which commits with the ack,
// and so also after a failed attempt.
type pubSubValues struct {
	values   valuer
	kept     laneValues
	consumer *Consumer
}

// Value implements valuer.
func (p *pubSubValues) Value(key any) any {
	v := withoutClaim{p.values}.Value(key)
	kept := p.kept.Value(key)
	if v == nil {
		return kept
	}
	if kept != nil {
		return v
	}

	warning := "a handler reads a context value of its subscriber, which delayed retries and redrives lack: " +
		"if it needs the value, read it in Config.Lane, too, or copy it to the metadata in a subscriber decorator"
	if _, foreign := v.(transaction); foreign {
		warning = "a handler asks for its subscriber's transaction, and gets none: write through app.DB()"
		v = nil
	}
	if p.consumer.warned.First(reflect.TypeOf(key)) {
		p.consumer.logger.Warn(warning, "consumer", p.consumer.Name, "key", fmt.Sprintf("%T", key))
	}

	return v
}
