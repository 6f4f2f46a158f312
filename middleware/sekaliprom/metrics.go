package sekaliprom

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Metrics of the consumers of one process. Register it, and give its Hooks to every inbox.
type Metrics struct {
	messages, delayed, deadLetters, purged *prometheus.CounterVec
	wait, handler, attempts                *prometheus.HistogramVec
	paused                                 *prometheus.GaugeVec
}

var _ prometheus.Collector = (*Metrics)(nil)

// New returns metrics that are not registered yet.
func New() *Metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, append([]string{"consumer"}, labels...))
	}
	histogram := func(name, help string, buckets []float64) *prometheus.HistogramVec {
		return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, []string{"consumer"})
	}
	seconds := prometheus.ExponentialBuckets(0.001, 4, 9) // to 65 s
	return &Metrics{
		messages:    counter("sekali_messages_total", "Runs of messages, by outcome.", "outcome", "cause"),
		delayed:     counter("sekali_delayed_total", "Messages that were stored for a later attempt.", "cause"),
		deadLetters: counter("sekali_dead_letters_total", "Messages that became dead letters.", "cause"),
		purged:      counter("sekali_purged_claims_total", "Claims that purges of this process deleted."),
		wait:        histogram("sekali_claim_wait_seconds", "Time before the handler: for other copies, a connection, and the claim.", seconds),
		handler:     histogram("sekali_handler_seconds", "Time that the handler took.", seconds),
		attempts:    histogram("sekali_attempts", "Attempts that a message took until it was processed or a dead letter.", []float64{1, 2, 3, 5, 8, 12}),
		paused: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "sekali_paused", Help: "1 if this process has paused the consumer for this cause."},
			[]string{"consumer", "cause"}),
	}
}

func (m *Metrics) all() []prometheus.Collector {
	return []prometheus.Collector{m.messages, m.delayed, m.deadLetters, m.purged, m.wait, m.handler, m.attempts, m.paused}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(ch chan<- *prometheus.Desc) {
	for _, c := range m.all() {
		c.Describe(ch)
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(ch chan<- prometheus.Metric) {
	for _, c := range m.all() {
		c.Collect(ch)
	}
}

// Hooks returns the hooks for inbox.Config. Add your own with And.
func (m *Metrics) Hooks() inbox.Hooks {
	return inbox.Hooks{
		Done: m.done,
		Delayed: func(_ context.Context, e inbox.Event) {
			m.delayed.WithLabelValues(e.Claim.Consumer, e.Cause()).Inc()
		},
		DeadLetter: func(_ context.Context, e inbox.Event) {
			m.deadLetters.WithLabelValues(e.Claim.Consumer, e.Cause()).Inc()
			if e.Attempt > 0 { // 0 for a conflict: the handler was not called
				m.attempts.WithLabelValues(e.Claim.Consumer).Observe(float64(e.Attempt))
			}
		},
		State: m.state,
		Purged: func(_ context.Context, e inbox.Event) {
			m.purged.WithLabelValues(e.Claim.Consumer).Add(float64(e.Purged.Deleted))
		},
	}
}

func (m *Metrics) done(_ context.Context, e inbox.Event) {
	consumer := e.Claim.Consumer
	m.messages.WithLabelValues(consumer, e.Outcome.String(), e.Cause()).Inc()
	m.wait.WithLabelValues(consumer).Observe(e.Wait.Seconds())
	if e.Handler > 0 {
		m.handler.WithLabelValues(consumer).Observe(e.Handler.Seconds())
	}
	if e.Outcome == inbox.Processed {
		m.attempts.WithLabelValues(consumer).Observe(float64(e.Attempt))
	}
}

// pauses are the causes for which a consumer can be paused.
var pauses = []string{"operator", "database", "configuration", "handler"}

// state notes whether a consumer is paused. It is called first when the consumer is registered, and makes all
// of its series then.
func (m *Metrics) state(_ context.Context, e inbox.Event) {
	consumer := e.Claim.Consumer
	for _, cause := range pauses {
		value := 0.0
		if cause == e.Cause() {
			value = 1
		}
		m.paused.WithLabelValues(consumer, cause).Set(value)
	}
	for _, o := range []inbox.Outcome{inbox.Processed, inbox.Duplicate, inbox.Conflict, inbox.Later, inbox.Unclaimed, inbox.Failed} {
		for _, cause := range o.Causes() {
			m.messages.WithLabelValues(consumer, o.String(), cause)
		}
	}
	for _, cause := range slices.Concat(inbox.Failed.Causes(), inbox.Conflict.Causes(), inbox.Later.Causes()) {
		m.delayed.WithLabelValues(consumer, cause)
		m.deadLetters.WithLabelValues(consumer, cause)
	}
	m.purged.WithLabelValues(consumer)
	for _, h := range []*prometheus.HistogramVec{m.wait, m.handler, m.attempts} {
		h.WithLabelValues(consumer)
	}
}
