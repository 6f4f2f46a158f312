package sekaliotel

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/internal/spanattr"
)

// Middleware makes a span for each delivery: from the arrival of the message until it is settled, with all retries in place.
// Add it to a router before middleware.Idempotent. With middleware.Attach, use otelservice.Instrument instead.
func (t *Telemetry) Middleware(h message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		ctx, span := t.consume(msg.Context(), propagation.MapCarrier(msg.Metadata), message.HandlerNameFromCtx(msg.Context()))
		defer end(span)
		msg.SetContext(ctx)
		produced, err := h(msg)
		fail(span, err)
		return produced, err
	}
}

func (t *Telemetry) consume(ctx context.Context, headers propagation.TextMapCarrier, name string) (context.Context, trace.Span) {
	return t.tracer.Start(t.propagator.Extract(ctx, headers), "handle "+validText(name), trace.WithSpanKind(trace.SpanKindConsumer)) //nolint:spancheck // the caller ends it
}

// Batch is for the handler of a batch. Each message has a span already, in its own trace. The batch gets another one
// that links to them, and that is the parent of its statements.
func (t *Telemetry) Batch(h func(ctx context.Context, msgs []*message.Message) error) func(ctx context.Context, msgs []*message.Message) error {
	return func(ctx context.Context, msgs []*message.Message) error {
		links := make([]trace.Link, len(msgs))
		for i, msg := range msgs {
			links[i] = trace.LinkFromContext(msg.Context())
		}
		return t.batch(ctx, links, func(ctx context.Context) error { return h(ctx, msgs) })
	}
}

//nolint:spancheck // end ends it
func (t *Telemetry) batch(ctx context.Context, links []trace.Link, h func(ctx context.Context) error) error {
	ctx, span := t.tracer.Start(ctx, fmt.Sprintf("handle batch of %d", len(links)), trace.WithNewRoot(), trace.WithLinks(links...), trace.WithSpanKind(trace.SpanKindConsumer))
	defer end(span)
	err := h(ctx)
	fail(span, err)
	return err
}

// Write is for outbox.Hooks. It puts the span of the handler or producer into the message.
func (t *Telemetry) Write(_ string, msg *message.Message) {
	t.propagator.Inject(msg.Context(), propagation.MapCarrier(msg.Metadata))
}

// Publish is for outbox.Hooks. It makes a span for each message that the relay sends, if it belongs to a trace. The
// time between the end of its parent and its own start is the wait in the outbox.
func (t *Telemetry) Publish(topics []string, msgs []*message.Message) (done func(errs []error)) {
	spans := make([]trace.Span, len(msgs))
	for i, msg := range msgs {
		headers := propagation.MapCarrier(msg.Metadata)
		ctx := t.propagator.Extract(context.Background(), headers)
		if !trace.SpanContextFromContext(ctx).IsValid() {
			continue
		}
		ctx, spans[i] = t.tracer.Start(ctx, "publish "+validText(topics[i]), trace.WithSpanKind(trace.SpanKindProducer)) //nolint:spancheck // done ends it
		t.propagator.Inject(ctx, headers)
	}
	return func(errs []error) {
		for i, span := range spans {
			if span != nil {
				fail(span, errs[i])
				span.End()
			}
		}
	}
}

// end is deferred in place of span.End, which would record the value of a panic without masking it.
func end(span trace.Span) {
	if v := recover(); v != nil {
		fail(span, fmt.Errorf("panic: %v", v))
		defer panic(v)
	}
	span.End()
}

func fail(span trace.Span, err error) {
	if err != nil {
		if text := validText(secret.Mask(err.Error())); text != err.Error() {
			err = errors.New(text)
		}
		span.RecordError(err)
		span.SetStatus(codes.Error, err.Error())
	}
}

// annotate adds the outcome of each run to the span of its message.
func annotate(ctx context.Context, e inbox.Event) {
	span := trace.SpanFromContext(ctx)
	if !span.IsRecording() {
		return
	}
	span.SetAttributes(spanattr.Of(e.Claim)...)
	span.AddEvent(e.Outcome.String(), trace.WithAttributes(
		attribute.String("sekali.cause", e.Cause()), attribute.Int("sekali.attempt", e.Attempt),
		attribute.Float64("sekali.claim_wait", e.Wait.Seconds()), attribute.Float64("sekali.handler", e.Handler.Seconds())))
	if e.Err != nil {
		span.SetStatus(codes.Error, validText(secret.Mask(e.Err.Error())))
	} else {
		span.SetStatus(codes.Ok, "") // an earlier attempt may have failed
	}
}
