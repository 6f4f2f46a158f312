package sekaliprom

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/internal/base/gauges"
)

// Health returns the queue depths, open dead letters and problems that a *console.Handler shows. For a service, write
// Health(console.For(app, nil)), which serves no page.
//
// Scrapes share a reading, which is at most a minute old. What cannot be read has no series, and is reported in sekali_problems.
// "sekali console" exports the same gauges. These need more explanation than their help texts give:
//
//   - sekali_healthy has the scope "system" or "service". It is 1 if there is a consumer, an endpoint or a running relay,
//     everything was read, and there is no problem. With service.Watermill or pubsub.InDatabase, it is 1 even if Sekali
//     cannot count the backlog. With pubsub.InTopics, it is 0 without a broker.Counter, because dead letters may wait
//     unseen.
//   - A series of sekali_problems ends with its problem. The label part names the server that is unreachable, or the
//     background job that fails.
//   - sekali_queue_waiting is the metric for an autoscaler. It adds to the queue's depth the unacknowledged messages that
//     instances report every 10 s, and the messages in the table sekali_queued that are due, or wait behind an earlier
//     message of their lane. From 50,000 rows on, that table is summed up only every 30 s.
//   - sekali_queue_delay_seconds is the wait of the oldest prefetched or stored message, if that is longer than a new
//     message's wait. While a client of the queue sends no report, both metrics are lower bounds, and are absent instead of 0.
//   - sekali_queue_dead_letters has the state "collected" for letters in a table, and "uncollected" for letters in the
//     broker. A shared dead letter queue is counted for its first consumer. A letter's age counts from its first failure.
//   - sekali_queue_messages_per_second has the outcomes "processed" and "duplicate" for messages, and "failed" for attempts.
//   - The gauges of uncertain calls and of ordered groups have a series only while there are any.
//
// Beyond 50 queues without a consumer, the rest share the label "(other queues)".
func Health(console interface {
	Gauges(ctx context.Context) []gauges.Sample
},
) prometheus.Collector {
	if absent(console) {
		refusal := prometheus.NewInvalidDesc(errors.New("sekaliprom.Health: console is nil: open it first, with console.For"))
		return reader{descriptions: []*prometheus.Desc{refusal}}
	}

	c := health{make(map[*gauges.Family]*prometheus.Desc), console.Gauges}
	for _, f := range gauges.Families {
		c.descriptions[f] = prometheus.NewDesc(f.PrometheusName(), f.Help, f.Labels, nil)
	}

	return c
}

type health struct {
	descriptions map[*gauges.Family]*prometheus.Desc
	read         func(context.Context) []gauges.Sample
}

// Describe implements prometheus.Collector.
func (c health) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.descriptions {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c health) Collect(ch chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
	defer cancel()

	for _, s := range c.read(ctx) {
		ch <- prometheus.MustNewConstMetric(c.descriptions[s.Family], prometheus.GaugeValue, s.Value, s.Labels...)
	}
}
