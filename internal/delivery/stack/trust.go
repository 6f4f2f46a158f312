package stack

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Trust is middleware.Trust.
func Trust(p message.Publisher) broker.Publisher {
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

// PublisherAs returns the outermost publisher in p that is a T. It looks inside of Trust and of each broker.PublisherWrapper.
func PublisherAs[T any](p broker.Publisher) (found T, ok bool) {
	for layer := any(p); ; {
		if found, ok = layer.(T); ok {
			return found, true
		}

		switch outer := layer.(type) {
		case trusted:
			layer = outer.Publisher
		case broker.PublisherWrapper:
			layer = outer.Unwrap()
		default:
			return found, false
		}
	}
}
