package sekaliotel

import (
	"context"
	"errors"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// metrics of the consumers.
type metrics struct {
	messages, delayed, deadLetters, purged metric.Int64Counter
	wait, handler                          metric.Float64Histogram
	attempts                               metric.Int64Histogram
	paused                                 metric.Int64Gauge
}

func (m *metrics) make(meter metric.Meter) error {
	var errs [8]error
	seconds := metric.WithExplicitBucketBoundaries(0.001, 0.004, 0.016, 0.064, 0.256, 1.024, 4.096, 16.384, 65.536)
	m.messages, errs[0] = meter.Int64Counter("sekali.messages", metric.WithDescription("Runs of messages, by outcome."))
	m.delayed, errs[1] = meter.Int64Counter("sekali.delayed", metric.WithDescription("Messages that were stored for a later attempt."))
	m.deadLetters, errs[2] = meter.Int64Counter("sekali.dead_letters", metric.WithDescription("Messages that became dead letters."))
	m.purged, errs[3] = meter.Int64Counter("sekali.purged_claims", metric.WithDescription("Claims that purges of this process deleted."))
	m.wait, errs[4] = meter.Float64Histogram("sekali.claim.wait", seconds, metric.WithUnit("s"), metric.WithDescription("Time before the handler: for other copies, a connection, and the claim."))
	m.handler, errs[5] = meter.Float64Histogram("sekali.handler", seconds, metric.WithUnit("s"), metric.WithDescription("Time that the handler took."))
	m.attempts, errs[6] = meter.Int64Histogram("sekali.attempts", metric.WithExplicitBucketBoundaries(1, 2, 3, 5, 8, 12), metric.WithDescription("Attempts that a message took until it was processed or a dead letter."))
	m.paused, errs[7] = meter.Int64Gauge("sekali.paused", metric.WithDescription("1 if this process has paused the consumer for this cause."))
	return errors.Join(errs[:]...)
}

func (m *metrics) hooks() inbox.Hooks {
	return inbox.Hooks{
		Done: m.done,
		Delayed: func(ctx context.Context, e inbox.Event) {
			m.delayed.Add(ctx, 1, labels(e.Claim.Consumer, cause(e.Cause())))
		},
		DeadLetter: func(ctx context.Context, e inbox.Event) {
			m.deadLetters.Add(ctx, 1, labels(e.Claim.Consumer, cause(e.Cause())))
			if e.Attempt > 0 { // 0 for a conflict: the handler was not called
				m.attempts.Record(ctx, int64(e.Attempt), labels(e.Claim.Consumer))
			}
		},
		State: m.state,
		Purged: func(ctx context.Context, e inbox.Event) {
			m.purged.Add(ctx, e.Purged.Deleted, labels(e.Claim.Consumer))
		},
	}
}

func (m *metrics) done(ctx context.Context, e inbox.Event) {
	if !m.messages.Enabled(ctx) { // only traces are in use
		return
	}
	consumer := labels(e.Claim.Consumer)
	m.messages.Add(ctx, 1, labels(e.Claim.Consumer, outcome(e.Outcome), cause(e.Cause())))
	m.wait.Record(ctx, e.Wait.Seconds(), consumer)
	if e.Handler > 0 {
		m.handler.Record(ctx, e.Handler.Seconds(), consumer)
	}
	if e.Outcome == inbox.Processed {
		m.attempts.Record(ctx, int64(e.Attempt), consumer)
	}
}

// state notes whether a consumer is paused. It is called first when the consumer is registered, and makes the series
// of all counters then. A histogram has none before its first value.
func (m *metrics) state(ctx context.Context, e inbox.Event) {
	consumer := e.Claim.Consumer
	for _, word := range []string{"operator", "database", "configuration", "handler"} {
		value := int64(0)
		if word == e.Cause() {
			value = 1
		}
		m.paused.Record(ctx, value, labels(consumer, cause(word)))
	}
	for _, o := range []inbox.Outcome{inbox.Processed, inbox.Duplicate, inbox.Conflict, inbox.Later, inbox.Unclaimed, inbox.Failed} {
		for _, word := range o.Causes() {
			m.messages.Add(ctx, 0, labels(consumer, outcome(o), cause(word)))
		}
	}
	for _, word := range slices.Concat(inbox.Failed.Causes(), inbox.Conflict.Causes(), inbox.Later.Causes()) {
		m.delayed.Add(ctx, 0, labels(consumer, cause(word)))
		m.deadLetters.Add(ctx, 0, labels(consumer, cause(word)))
	}
	m.purged.Add(ctx, 0, labels(consumer))
}

// labels are the attributes of a value.
func labels(consumer string, more ...attribute.KeyValue) metric.MeasurementOption {
	return metric.WithAttributeSet(attribute.NewSet(append(more, attribute.String("consumer", validText(consumer)))...))
}

func outcome(o inbox.Outcome) attribute.KeyValue { return attribute.String("outcome", o.String()) }

func cause(word string) attribute.KeyValue { return attribute.String("cause", word) }

// Outbox adds the metrics of an *outbox.Outbox. Each collection asks its database. If that does not answer, only
// sekali.outbox.sent is there. A nil outbox has no metrics.
func (t *Telemetry) Outbox(o interface {
	Waiting(ctx context.Context) (n int64, oldest time.Time, err error)
	CountAside(ctx context.Context) (int64, error)
	Sent() int64
},
) error {
	if absent(o) {
		return nil
	}

	var errs [5]error
	sent, err := t.meter.Int64ObservableCounter("sekali.outbox.sent", metric.WithDescription("Messages that the relay of this process sent."))
	errs[0] = err
	waiting, err := t.meter.Int64ObservableGauge("sekali.outbox.waiting", metric.WithDescription("Messages in the outbox that are not sent yet."))
	errs[1] = err
	age, err := t.meter.Float64ObservableGauge("sekali.outbox.age", metric.WithUnit("s"), metric.WithDescription("Age of the oldest message that is not sent yet."))
	errs[2] = err
	aside, err := t.meter.Int64ObservableGauge("sekali.outbox.aside", metric.WithDescription("Messages that were refused, have long had no queue, or await a recovery."))
	errs[3] = err
	_, errs[4] = t.meter.RegisterCallback(isolated("the outbox", func(ctx context.Context, to metric.Observer) error {
		to.ObserveInt64(sent, o.Sent())
		n, oldest, err := o.Waiting(ctx)
		if err != nil {
			return err
		}
		to.ObserveInt64(waiting, n)
		seconds := 0.0
		if n > 0 {
			seconds = max(0, time.Since(oldest).Seconds())
		}
		to.ObserveFloat64(age, seconds)
		refused, err := o.CountAside(ctx)
		if err == nil {
			to.ObserveInt64(aside, refused)
		}
		return err
	}), sent, waiting, age, aside)
	return errors.Join(errs[:]...)
}

// Calls adds the metric of a *calls.Ledger. Each collection asks its database. A nil ledger has none.
func (t *Telemetry) Calls(l interface {
	CountUncertain(ctx context.Context) (int64, error)
},
) error {
	if absent(l) {
		return nil
	}

	uncertain, err := t.meter.Int64ObservableGauge("sekali.uncertain_calls", metric.WithDescription("Calls of which an operator has to find out whether they took effect."))
	if err != nil {
		return err
	}

	_, err = t.meter.RegisterCallback(isolated("calls", func(ctx context.Context, to metric.Observer) error {
		n, err := l.CountUncertain(ctx)
		if err == nil {
			to.ObserveInt64(uncertain, n)
		}
		return err
	}), uncertain)
	return err
}
