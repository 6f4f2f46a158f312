package sekaliotel

import (
	"context"
	"errors"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"

	"github.com/sekali-mq/sekali/internal/base/gauges"
)

// Health adds the queue depths, open dead letters and problems that a *console.Handler shows. For a service, write
// Health(console.For(app, nil)), which serves no page.
//
// Collections share a reading for some seconds. What cannot be read has no values, and is reported in sekali.problems.
func (t *Telemetry) Health(console interface {
	Gauges(ctx context.Context) []gauges.Sample
},
) error {
	if absent(console) {
		return errors.New("add the health metrics: console is nil: open it first, with console.For")
	}

	var all []metric.Observable
	instruments := make(map[*gauges.Family]metric.Float64ObservableGauge)
	for _, f := range gauges.Families {
		gauge, err := t.meter.Float64ObservableGauge(f.Name, metric.WithUnit(f.Unit), metric.WithDescription(f.Help))
		if err != nil {
			return err
		}
		instruments[f], all = gauge, append(all, gauge)
	}

	_, err := t.meter.RegisterCallback(isolated("the health", func(ctx context.Context, to metric.Observer) error {
		for _, s := range console.Gauges(ctx) {
			attributes := make([]attribute.KeyValue, len(s.Labels))
			for i, value := range s.Labels {
				attributes[i] = attribute.String(s.Family.Labels[i], value)
			}
			to.ObserveFloat64(instruments[s.Family], s.Value, metric.WithAttributes(attributes...))
		}

		return nil
	}), all...)

	return err
}
