package sekaliprom

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/internal/gauges"
)

// Health returns the queue depths, open dead letters and problems of a *service.App or a *console.Handler. Scrapes
// share a reading for some seconds. What cannot be read has no series, and is reported in sekali_problems.
func Health(app interface {
	Gauges(ctx context.Context) []gauges.Sample
},
) prometheus.Collector {
	if absent(app) {
		refusal := prometheus.NewInvalidDesc(errors.New("sekaliprom.Health: app is nil: open it first"))
		return reader{descriptions: []*prometheus.Desc{refusal}}
	}

	c := health{make(map[*gauges.Family]*prometheus.Desc), app.Gauges}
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
