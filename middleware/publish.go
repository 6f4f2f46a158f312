package middleware

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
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
// Some of Watermill's own publishers are known to break that promise: watermill-amqp's, for which package sekaliamqp has
// a replacement, Kafka's without sarama.WaitForAll, and core NATS. [NewStack] refuses them, and a relay or a redrive
// sends nothing through them. The error names the fix.
//
// Retries, dead letters and redrives keep their UUID, so the broker must not drop a UUID that it knows. They are
// refused on watermill-nats with TrackMsgId. Package router/pubsub works with it.
func Trust(p message.Publisher) Confirmed {
	warnings, refusal := watermillcheck.CheckPublisher(p, "the publisher of middleware.Trust")
	for _, w := range warnings {
		slog.Default().Warn(w.Text)
	}
	watermillcheck.WarnLossy(p)

	t := trusted{Publisher: p, dropsKnownIDs: watermillcheck.DropsKnownIDs(p)}
	if refusal != nil {
		t.refusal = letter.HoldsTopicError{Err: broker.NotSent.Errorf("%w", refusal)} // so the messages wait for the fix
	}

	return t
}

type trusted struct {
	message.Publisher

	dropsKnownIDs bool
	refusal       error // the result of each message, if the publisher is known to lose messages
}

var errDropsCopies = broker.Refused.Errorf("with TrackMsgId, JetStream drops retries, dead letters and redrives as " +
	"duplicates: turn it off, or use the publisher through package router/pubsub")

func (t trusted) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if t.refusal != nil {
		return slices.Repeat([]error{t.refusal}, len(msgs))
	}

	if errs := letter.RefuseUncommitted(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs); errs != nil {
		return errs
	}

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
			err = errortext.Panic("publisher panicked", v)
		}
	}()

	return t.Publish(topic, msg.CopyWithContext())
}
