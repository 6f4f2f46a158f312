// Package otelservice adds OpenTelemetry traces and metrics to a program on package
// [github.com/sekali-mq/sekali/router/service]. Wrap the Config that you give to service.Open or middleware.Attach:
//
//	telemetry, err := sekaliotel.New(sekaliotel.Config{})
//	...
//	app, err := service.Open(ctx, database, brokerURL, otelservice.Instrument(telemetry, service.Config{Name: "shop"}))
//
// One trace then follows a message through all services, including its retries and redrives. Package [sekaliotel] has
// the settings and the gauges. The two are separate, so that a consumer loop that calls Inbox.Do does not link
// package service.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/observability.md
package otelservice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/internal/spanattr"
	"github.com/sekali-mq/sekali/router/service"
)

// Instrument returns c with traces and metrics. Each run of a handler or call is a span in the trace of its message, and
// so is each duplicate and conflict. A batch of several messages links to their traces. The middleware and the hooks
// of c stay.
func Instrument(t *sekaliotel.Telemetry, c service.Config) service.Config {
	s := spans{t}
	c.Middleware = slices.Concat([]service.Middleware{s}, c.Middleware)
	c.Hooks = c.Hooks.And(t.Hooks()).And(inbox.Hooks{Done: s.unhandled})
	c.Outbox.Hooks = s.outboxHooks(c.Outbox.Hooks)

	return c
}

type spans struct{ telemetry *sekaliotel.Telemetry }

// Around implements service.Middleware.
func (s spans) Around(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
	if len(in.Messages) > 1 {
		linked := make([]*message.Message, len(in.Messages))
		for i, msg := range in.Messages {
			linked[i] = message.NewMessageWithContext(s.extract(ctx, msg.Metadata), msg.UUID, nil)
		}

		return s.telemetry.Batch(func(ctx context.Context, _ []*message.Message) error { return next(ctx) })(ctx, linked)
	}

	claim, _ := inbox.Current(in.Messages[0].Context())
	ctx, span := s.start(ctx, in.Messages[0].Metadata, claim)
	result := errPanic
	defer func() { // a deferred span.End would record the value of a panic without masking it
		if v := recover(); v != nil {
			span.RecordError(errors.New(validText(secret.Mask(fmt.Sprint(v)))))
			defer panic(v)
		}
		fail(span, result)
		span.End()
	}()
	result = next(ctx)

	return result
}

var errPanic = errors.New("the handler panicked")

// unhandled adds a span for a message that reaches neither middleware nor handler.
func (s spans) unhandled(ctx context.Context, e inbox.Event) {
	if e.Outcome != inbox.Duplicate && e.Outcome != inbox.Conflict {
		return
	}

	if metadata := service.Metadata(ctx); metadata != nil {
		_, span := s.start(ctx, metadata, e.Claim)
		span.AddEvent(e.Outcome.String())
		fail(span, e.Err)
		span.End()
	}
}

func (s spans) outboxHooks(own outbox.Hooks) outbox.Hooks {
	write := func(topic string, msg *message.Message) {
		if own.Write != nil {
			own.Write(topic, msg)
		}
		if ctx := msg.Context(); !trace.SpanContextFromContext(ctx).IsValid() { // an answer of Find, or of an operator
			msg.SetContext(s.extract(ctx, service.Metadata(ctx)))
		}
		s.telemetry.Write(topic, msg)
	}
	if own.Publish == nil {
		return outbox.Hooks{Write: write, Publish: s.telemetry.Publish}
	}

	return outbox.Hooks{Write: write, Publish: func(topics []string, msgs []*message.Message) func([]error) {
		endSpans, done := s.telemetry.Publish(topics, msgs), own.Publish(topics, msgs)
		return func(errs []error) {
			if endSpans(errs); done != nil {
				done(errs)
			}
		}
	}}
}

func (s spans) extract(ctx context.Context, metadata message.Metadata) context.Context {
	return s.telemetry.Propagator().Extract(ctx, propagation.MapCarrier(metadata))
}

func (s spans) start(ctx context.Context, metadata message.Metadata, c inbox.Claim) (context.Context, trace.Span) {
	return s.telemetry.Tracer().Start(s.extract(ctx, metadata), "handle "+validText(c.Consumer), //nolint:spancheck // the caller ends it
		trace.WithSpanKind(trace.SpanKindConsumer),
		trace.WithAttributes(spanattr.Of(c)...))
}

func fail(span trace.Span, err error) {
	if err != nil && !errors.Is(err, inbox.Skip) {
		span.SetStatus(codes.Error, validText(secret.Mask(err.Error())))
	}
}

// validText replaces invalid UTF-8, for which OTLP drops a whole batch.
func validText(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }
