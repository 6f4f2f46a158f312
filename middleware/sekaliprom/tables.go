package sekaliprom

import (
	"context"
	"reflect"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// readTimeout limits the questions to the database for one scrape.
const readTimeout = 3 * time.Second

// Outbox returns the metrics of an *outbox.Outbox. Each scrape asks its database. If that does not answer, only
// sekali_outbox_sent_total is there. A nil outbox has no metrics.
func Outbox(o interface {
	Waiting(ctx context.Context) (n int64, oldest time.Time, err error)
	CountAside(ctx context.Context) (int64, error)
	Sent() int64
},
) prometheus.Collector {
	waiting := describe("sekali_outbox_waiting", "Messages in the outbox that are not sent yet.")
	age := describe("sekali_outbox_age_seconds", "Age of the oldest message that is not sent yet.")
	aside := describe("sekali_outbox_aside", "Messages that were refused, have long had no queue, or await a recovery.")
	sent := describe("sekali_outbox_sent_total", "Messages that the relay of this process sent.")
	return reader{o, []*prometheus.Desc{waiting, age, aside, sent}, func(ctx context.Context, set func(d *prometheus.Desc, t prometheus.ValueType, v float64)) {
		set(sent, prometheus.CounterValue, float64(o.Sent()))
		if n, oldest, err := o.Waiting(ctx); err == nil {
			set(waiting, prometheus.GaugeValue, float64(n))
			seconds := 0.0
			if n > 0 {
				seconds = max(0, time.Since(oldest).Seconds())
			}
			set(age, prometheus.GaugeValue, seconds)
		}
		if n, err := o.CountAside(ctx); err == nil {
			set(aside, prometheus.GaugeValue, float64(n))
		}
	}}
}

// Calls returns the metric of a *calls.Ledger. Each scrape asks its database. If that does not answer, the
// metric is not there, nor for a nil ledger.
func Calls(l interface {
	CountUncertain(ctx context.Context) (int64, error)
},
) prometheus.Collector {
	uncertain := describe("sekali_uncertain_calls", "Calls of which an operator has to find out whether they took effect.")
	return reader{l, []*prometheus.Desc{uncertain}, func(ctx context.Context, set func(d *prometheus.Desc, t prometheus.ValueType, v float64)) {
		if n, err := l.CountUncertain(ctx); err == nil {
			set(uncertain, prometheus.GaugeValue, float64(n))
		}
	}}
}

func describe(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }

// reader is a collector that reads its values at each scrape.
type reader struct {
	source       any // of the values
	descriptions []*prometheus.Desc
	read         func(ctx context.Context, set func(d *prometheus.Desc, t prometheus.ValueType, v float64))
}

// Describe implements prometheus.Collector.
func (r reader) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range r.descriptions {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (r reader) Collect(ch chan<- prometheus.Metric) {
	if absent(r.source) {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
	defer cancel()
	r.read(ctx, func(d *prometheus.Desc, t prometheus.ValueType, v float64) {
		ch <- prometheus.MustNewConstMetric(d, t, v)
	})
}

// absent reports whether v is nil, also as a pointer: a service has no ledger or store without their tables.
func absent(v any) bool {
	value := reflect.ValueOf(v)
	return v == nil || value.Kind() == reflect.Pointer && value.IsNil()
}
