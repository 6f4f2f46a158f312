package telemetry

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/attribute"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"

	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

// emptyTables has exactly the methods that the released plug-ins ask of an outbox, a ledger and an order store.
type emptyTables struct{}

func (emptyTables) Waiting(context.Context) (int64, time.Time, error) { return 0, time.Time{}, nil }
func (emptyTables) CountAside(context.Context) (int64, error)         { return 0, nil }
func (emptyTables) CountUncertain(context.Context) (int64, error)     { return 0, nil }
func (emptyTables) Sent() int64                                       { return 0 }

func (emptyTables) CountWaiting(context.Context) (groups, held int64, oldest time.Time, err error) {
	return 0, 0, time.Time{}, nil
}

func alwaysReady() error { return nil }

// createSeries reports a new consumer and one message. After that, every series exists.
func createSeries(ctx context.Context, hooks inbox.Hooks) {
	claim := inbox.Claim{Consumer: "stock"}
	hooks.State(ctx, inbox.Event{Claim: claim})
	hooks.Done(ctx, inbox.Event{Claim: claim, Outcome: inbox.Processed, Attempt: 1, Handler: time.Millisecond})
}

func TestReleasedPrometheusMetrics(t *testing.T) {
	metrics, registry := sekaliprom.New(), prometheus.NewRegistry()
	registry.MustRegister(metrics, sekaliprom.Outbox(emptyTables{}), sekaliprom.Calls(emptyTables{}))
	registry.MustRegister(sekaliprom.Order(emptyTables{}), sekaliprom.Ready(alwaysReady), sekaliprom.Health(everyGauge{}))
	createSeries(t.Context(), metrics.Hooks())

	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}

	facts := pinned.Facts{}
	for _, family := range families {
		name := family.GetName()
		facts.Addf(name, "%s", family.GetType())
		for _, series := range family.GetMetric() {
			for _, label := range series.GetLabel() {
				facts.Addf(name, "%s=%s", label.GetName(), label.GetValue())
			}
			for _, bucket := range series.GetHistogram().GetBucket() {
				facts.Addf(name, "le=%v", bucket.GetUpperBound())
			}
		}
	}

	facts.Check(t, "testdata/released/prometheus.txt")
}

func TestReleasedOpenTelemetryMetrics(t *testing.T) {
	reader := sdkmetric.NewManualReader()
	provider := sdkmetric.NewMeterProvider(sdkmetric.WithReader(reader))
	telemetry, err := sekaliotel.New(sekaliotel.Config{MeterProvider: provider})
	if err != nil {
		t.Fatal(err)
	}
	createSeries(t.Context(), telemetry.Hooks())

	var data metricdata.ResourceMetrics
	err = errors.Join(
		telemetry.Outbox(emptyTables{}), telemetry.Calls(emptyTables{}), telemetry.Order(emptyTables{}),
		telemetry.Ready(alwaysReady), telemetry.Health(everyGauge{}), reader.Collect(t.Context(), &data),
	)
	if err != nil {
		t.Fatal(err)
	}

	facts := pinned.Facts{}
	for _, scope := range data.ScopeMetrics {
		for _, m := range scope.Metrics {
			facts.Addf(m.Name, "scope=%s", scope.Scope.Name)
			facts.Addf(m.Name, "unit=%s", m.Unit)
			facts.Addf(m.Name, "%T", m.Data)
			observePoints[int64](facts, m)
			observePoints[float64](facts, m)
		}
	}

	facts.Check(t, "testdata/released/opentelemetry.txt")
}

// observePoints records the attributes and buckets of a metric whose values have type N.
func observePoints[N int64 | float64](facts pinned.Facts, m metricdata.Metrics) {
	attributes := func(set attribute.Set) {
		for _, a := range set.ToSlice() {
			facts.Addf(m.Name, "%s=%s", a.Key, a.Value.AsString())
		}
	}

	switch data := m.Data.(type) {
	case metricdata.Sum[N]:
		facts.Addf(m.Name, "monotonic=%v", data.IsMonotonic)
		for _, point := range data.DataPoints {
			attributes(point.Attributes)
		}
	case metricdata.Gauge[N]:
		for _, point := range data.DataPoints {
			attributes(point.Attributes)
		}
	case metricdata.Histogram[N]:
		for _, point := range data.DataPoints {
			attributes(point.Attributes)
			for _, bound := range point.Bounds {
				facts.Addf(m.Name, "le=%v", bound)
			}
		}
	}
}
