package service

import (
	"context"
	"errors"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// FromWatermill adapts middleware of Watermill, such as Throttle, Timeout or its metrics. With it, a batch handler gets
// its messages one at a time, still in one transaction.
//
// The service retries, deduplicates and keeps dead letters itself. Middleware that does so, too, breaks the rules of
// [Middleware]: the run fails with an error that says so, and is rolled back.
func FromWatermill(m message.HandlerMiddleware) Middleware {
	a := &adapted{}
	a.outer = m(a.inner) // once, because m may keep state in its closure

	return a
}

type adapted struct{ outer message.HandlerFunc }

// nextKey is the context key under which a run passes through Watermill's middleware, which has no other argument.
type nextKey struct{ *adapted }

func (a *adapted) Around(ctx context.Context, in Incoming, next func(ctx context.Context) error) error {
	if len(in.Messages) != 1 {
		return errors.New("FromWatermill got a batch: add it to Config.Middleware or Chain, not inside another middleware")
	}

	msg := in.Messages[0]
	defer msg.SetContext(msg.Context())
	msg.SetContext(context.WithValue(ctx, nextKey{a}, message.NoPublishHandlerFunc(func(passed *message.Message) error {
		if passed != msg {
			msg.Payload = passed.Payload
			maps.Copy(msg.Metadata, passed.Metadata)
		}
		return next(passed.Context())
	})))

	produced, err := a.outer(msg)
	if err == nil && len(produced) > 0 {
		return inbox.Permanent(errors.New("a middleware returned messages: publish them with Topic.Publish"))
	}

	return err
}

func (a *adapted) inner(msg *message.Message) ([]*message.Message, error) {
	next, ok := msg.Context().Value(nextKey{a}).(message.NoPublishHandlerFunc)
	if !ok {
		return nil, inbox.Permanent(errLostContext)
	}

	return nil, next(msg)
}
