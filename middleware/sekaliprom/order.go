package sekaliprom

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Order returns the metrics of an *order.Store. Each scrape asks its database. If that does not answer, they are
// not there, nor for a nil store.
func Order(s interface {
	CountWaiting(ctx context.Context) (groups, held int64, oldest time.Time, err error)
},
) prometheus.Collector {
	groups := describe("sekali_order_waiting_groups", "Groups that wait for a missing number.")
	held := describe("sekali_order_held", "Messages that are held until their turn.")
	age := describe("sekali_order_age_seconds", "Age of the oldest held message.")

	read := func(ctx context.Context, set func(*prometheus.Desc, prometheus.ValueType, float64)) {
		waiting, messages, oldest, err := s.CountWaiting(ctx)
		if err != nil {
			return
		}

		seconds := 0.0
		if messages > 0 {
			seconds = max(0, time.Since(oldest).Seconds())
		}
		set(groups, prometheus.GaugeValue, float64(waiting))
		set(held, prometheus.GaugeValue, float64(messages))
		set(age, prometheus.GaugeValue, seconds)
	}

	return reader{s, []*prometheus.Desc{groups, held, age}, read}
}
