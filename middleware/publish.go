package middleware

import (
	"context"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/compat/watermillcheck"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Confirmed publishes messages and reports for each whether the broker has stored it.
// The result has one error for each message, in order. The call must end with ctx.
type Confirmed interface {
	PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error
}

// Outbox keeps the messages of handlers until their transaction has committed, and then sends them.
// Package outbox has one.
type Outbox interface {
	// Publisher writes messages in the transaction of the handler whose context they have.
	message.Publisher
	// String is the name by which Watermill's router knows the publisher of a handler.
	String() string
	// Relay sends messages until ctx ends.
	Relay(ctx context.Context, target Confirmed) error
}

// Delayer sends a message to its queue again after about d. It returns the delay that it
// chose, after the broker confirmed the message. A *rabbit.Delayer does, and an *outbox.Outbox for brokers
// that cannot delay messages.
type Delayer interface {
	Delay(ctx context.Context, msg *message.Message, d time.Duration) (time.Duration, error)
}

// Trust makes a Confirmed of any publisher. By that you promise that its Publish returns
// nil only if the message is stored. With any other publisher, dead letters can be lost.
//
// Retries, dead letters and redrives keep their UUID, so the broker must not drop a UUID that it knows. They are
// refused on watermill-nats with TrackMsgId. Package router/pubsub works with it.
func Trust(p message.Publisher) Confirmed {
	watermillcheck.WarnLossy(p)
	return trusted{p, watermillcheck.DropsKnownIDs(p)}
}

type trusted struct {
	message.Publisher

	dropsKnownIDs bool
}

var errDropsCopies = broker.Refused.Errorf("with TrackMsgId, JetStream drops retries, dead letters and redrives as " +
	"duplicates: turn it off, or use the publisher through package router/pubsub")

func (t trusted) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if cause := context.Cause(ctx); cause != nil {
			errs[i] = fmt.Errorf("%w: %w", letter.ErrNotBegun, cause)
			continue
		}
		if i > 0 && letter.HoldsTopic(errs[i-1]) {
			errs[i] = letter.HeldBehind(errs[i-1])
			continue
		}

		switch isCopy := letter.IsQueue(ctx, topic) || letter.IsQueue(msg.Context(), topic); {
		case !t.dropsKnownIDs:
			msg = copyid.Plain(msg)
		case isCopy && msg.Metadata[copyid.Header] == "":
			errs[i] = errDropsCopies
			continue
		}

		// Publish takes no context and may block forever.
		done := make(chan error, 1)
		go func() { done <- t.publish(topic, msg) }()
		select {
		case errs[i] = <-done:
			if watermillcheck.IsOutage(errs[i]) {
				errs[i] = letter.HoldsTopicError{Err: errs[i]}
			}
		case <-ctx.Done():
			errs[i] = context.Cause(ctx)
		}
	}
	return errs
}

// publish turns a panic into an error, because it runs on a goroutine of its own.
func (t trusted) publish(topic string, msg *message.Message) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("publisher panicked: %v", v)
		}
	}()

	marked := msg.Copy()
	marked.SetContext(letter.RequireRoute(msg.Context()))

	return t.Publish(topic, marked)
}
