package sekaliotel

import (
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/metric"
)

// Order adds the metrics of an *order.Store. Each collection asks its database. A nil store has none.
func (t *Telemetry) Order(s interface {
	CountWaiting(ctx context.Context) (groups, held int64, oldest time.Time, err error)
},
) error {
	if absent(s) {
		return nil
	}

	groups, groupsErr := t.meter.Int64ObservableGauge("sekali.order.waiting_groups",
		metric.WithDescription("Groups that wait for a missing number."))
	held, heldErr := t.meter.Int64ObservableGauge("sekali.order.held",
		metric.WithDescription("Messages that are held until their turn."))
	age, ageErr := t.meter.Float64ObservableGauge("sekali.order.age", metric.WithUnit("s"),
		metric.WithDescription("Age of the oldest held message."))

	_, err := t.meter.RegisterCallback(isolated("ordering", func(ctx context.Context, to metric.Observer) error {
		waiting, messages, oldest, err := s.CountWaiting(ctx)
		if err != nil {
			return err
		}

		seconds := 0.0
		if messages > 0 {
			seconds = max(0, time.Since(oldest).Seconds())
		}
		to.ObserveInt64(groups, waiting)
		to.ObserveInt64(held, messages)
		to.ObserveFloat64(age, seconds)

		return nil
	}), groups, held, age)

	return errors.Join(groupsErr, heldErr, ageErr, err)
}
