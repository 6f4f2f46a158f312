package sekaliotel

import (
	"context"

	"go.opentelemetry.io/otel/metric"
)

// Ready adds the gauge sekali.ready. Pass the Ready method of your router or service.
func (t *Telemetry) Ready(ready func() error) error {
	_, err := t.meter.Int64ObservableGauge("sekali.ready",
		metric.WithDescription("1 if handlers and relay are neither paused nor stalled."),
		metric.WithInt64Callback(func(_ context.Context, to metric.Int64Observer) error {
			var value int64
			if ready() == nil {
				value = 1
			}
			to.Observe(value)

			return nil
		}))

	return err
}
