package telemetry

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

var _ = sekaliprom.Order(new(order.Store))

// oldGaps have waited for an hour.
type oldGaps struct{}

func (oldGaps) CountWaiting(context.Context) (groups, held int64, oldest time.Time, err error) {
	return 2, 7, time.Now().Add(-time.Hour), nil
}

func TestOrderGauges(t *testing.T) {
	r := newRig(t)
	r.must(r.prometheus.Register(sekaliprom.Order(oldGaps{})))
	r.must(r.telemetry.Order(oldGaps{}))

	for _, registry := range []*prometheus.Registry{r.prometheus, r.converted} {
		got := r.scrape(registry)
		if got["sekali_order_waiting_groups"] != 2 || got["sekali_order_held"] != 7 || got["sekali_order_age_seconds"] < 3600 {
			t.Errorf("want 2 groups, 7 messages and an hour: %v", got)
		}
	}
}
