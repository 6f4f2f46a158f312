package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/inbound"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
)

// Options of one handler. The zero value works.
type Options struct {
	// Key is the rule for the idempotency key, such as "json:/id", see docs/keys.md. Defaults to the header event_id,
	// then source and id of a CloudEvent, then the message ID.
	Key string
	// MaxAttempts before a message becomes a dead letter. Defaults to 12.
	MaxAttempts int
	// Concurrency is the number of messages that one instance handles at once. A batch handler cannot have one.
	// Defaults to 32 (100 for calls).
	Concurrency int
	// Order handles the messages of each group in the order of their numbers, see package order.
	// Only Handle can have one. Defaults to none.
	Order *order.Config
}

// route is a handler without its types. It has one of the three funcs.
type route struct {
	topic  string
	config router.HandlerConfig
	single message.NoPublishHandlerFunc
	batch  middleware.BatchHandler
	call   message.HandlerFunc

	callConfig calls.Config
	answers    string
}

// Handle sets the handler of a topic. What fn writes and publishes with its context takes effect once for each key.
// After an error, that is rolled back and retried. A body that cannot be decoded becomes a dead letter.
//
// [App.Run] reports wrong arguments. Handle panics if Run was called already.
func Handle[T any](app *App, topic Topic[T], fn func(ctx context.Context, v T) error, o Options) {
	app.add(o, fn == nil, route{topic: topic.Name, single: func(msg *message.Message) error {
		v, err := topic.decode(msg)
		if err != nil {
			return err
		}

		return fn(msg.Context(), v)
	}})
}

// HandleBatch is Handle for many messages in one transaction, see docs/batches.md. fn can name those that fail with
// inbox.Failures.
func HandleBatch[T any](app *App, topic Topic[T], fn func(ctx context.Context, values []T) error, o Options) {
	app.add(o, fn == nil, route{topic: topic.Name, batch: func(ctx context.Context, msgs []*message.Message) error {
		values, failures := make([]T, len(msgs)), inbox.Failures{}
		for i, msg := range msgs {
			var err error
			if values[i], err = topic.decode(msg); err != nil {
				failures[i] = err
			}
		}
		if len(failures) > 0 {
			return failures
		}

		return fn(ctx, values)
	}})
}

// HandleCall is Handle for a request to another service, see docs/calls.md. No transaction is open while fn runs.
// Its result is published to answers, unless that topic has no Name.
func HandleCall[T, A any](
	app *App, topic Topic[T], answers Topic[A], fn func(ctx context.Context, v T) (A, error), c calls.Config, o Options,
) {
	call := func(msg *message.Message) ([]*message.Message, error) {
		v, err := topic.decode(msg)
		if err != nil {
			return nil, calls.NotMade(err)
		}

		result, err := fn(msg.Context(), v)
		if err != nil || answers.Name == "" {
			return nil, err
		}

		answer, err := answers.Message(msg.Context(), result)
		if err != nil {
			return nil, err
		}

		return []*message.Message{answer}, nil
	}

	c.Logger = cmp.Or(c.Logger, app.config.Logger)
	app.add(o, fn == nil, route{topic: topic.Name, call: call, callConfig: c, answers: answers.Name})
}

func (a *App) add(o Options, isNil bool, r route) {
	if a.ran.Load() {
		panic(fmt.Sprintf("handle %q: Run was called already: add all handlers before", r.topic))
	}

	var err error
	r.config = router.HandlerConfig{MaxAttempts: o.MaxAttempts, Concurrency: o.Concurrency}
	if o.Order != nil {
		r.config.Order = a.order.By(*o.Order)
	}

	switch {
	case r.topic == "":
		err = errors.New("the topic has no Name: set it")
	case isNil:
		err = errors.New("the handler is nil")
	case slices.ContainsFunc(a.routes, func(other route) bool { return other.topic == r.topic }):
		err = errors.New("the topic already has a handler: call both functions from one")
	case r.call != nil && a.ledgerErr != nil:
		err = a.ledgerErr
	case o.Order != nil && r.single == nil:
		err = errors.New("batches and calls cannot have an Order: use Handle")
	case o.Order != nil && a.orderErr != nil:
		err = a.orderErr
	case o.Key != "":
		r.config.Key, err = inbox.ParseKey(o.Key)
	}

	if err != nil {
		a.refused = append(a.refused, fmt.Errorf("handle %q: %w", r.topic, err))
	}
	a.routes = append(a.routes, r)
}

// Metadata returns the headers and AMQP properties of the message, in a handler of Handle or HandleCall.
// Elsewhere it returns nil.
func Metadata(ctx context.Context) message.Metadata {
	return inbound.From(ctx).Editable
}
