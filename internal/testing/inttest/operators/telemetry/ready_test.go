package telemetry

import (
	"errors"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

func TestReadyGauge(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t)
	var state error
	ready := func() error { return state }
	r.must(r.prometheus.Register(sekaliprom.Ready(ready)))
	r.must(r.telemetry.Ready(ready))

	for want, err := range []error{errors.New("stalled"), nil} {
		state = err
		for _, registry := range []*prometheus.Registry{r.prometheus, r.converted} {
			families, err := registry.Gather()
			r.must(err)

			got := -1
			for _, f := range families {
				if f.GetName() == "sekali_ready" {
					got = int(f.GetMetric()[0].GetGauge().GetValue())
				}
			}
			if got != want {
				t.Errorf("sekali_ready is %d with %v", got, state)
			}
		}
	}
}
