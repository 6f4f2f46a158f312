package sekaliprom

import "github.com/prometheus/client_golang/prometheus"

// Ready returns the gauge sekali_ready. Pass the Ready method of your router or service.
func Ready(ready func() error) prometheus.Collector {
	opts := prometheus.GaugeOpts{Name: "sekali_ready", Help: "1 if handlers and relay are neither paused nor stalled."}

	return prometheus.NewGaugeFunc(opts, func() float64 {
		if ready() != nil {
			return 0
		}
		return 1
	})
}
