package telemetry

import (
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

// App.Calls and App.Order return nil without their tables.
func TestAbsentPartsHaveNoMetrics(t *testing.T) {
	var (
		out    *outbox.Outbox
		ledger *calls.Ledger
		store  *order.Store
	)

	for _, collector := range []prometheus.Collector{
		sekaliprom.Calls(ledger), sekaliprom.Outbox(out), sekaliprom.Order(store),
		sekaliprom.Calls(nil), sekaliprom.Outbox(nil), sekaliprom.Order(nil),
	} {
		registry := prometheus.NewPedanticRegistry()
		testkit.Must(t, registry.Register(collector))
		if families, err := registry.Gather(); len(families) > 0 || err != nil {
			t.Errorf("Prometheus: %v, %.100v", families, err)
		}
	}

	reader := metric.NewManualReader()
	telemetry, err := sekaliotel.New(sekaliotel.Config{MeterProvider: metric.NewMeterProvider(metric.WithReader(reader))})
	testkit.Must(t, err)
	errs := []error{
		telemetry.Calls(ledger), telemetry.Outbox(out), telemetry.Order(store),
		telemetry.Calls(nil), telemetry.Outbox(nil), telemetry.Order(nil),
	}

	var data metricdata.ResourceMetrics
	errs = append(errs, reader.Collect(t.Context(), &data))
	if len(data.ScopeMetrics) > 0 || slices.ContainsFunc(errs, func(err error) bool { return err != nil }) {
		t.Errorf("OpenTelemetry: %v, %v", data.ScopeMetrics, errs)
	}
}
