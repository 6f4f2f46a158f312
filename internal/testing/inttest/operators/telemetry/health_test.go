package telemetry

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	otelprometheus "go.opentelemetry.io/otel/exporters/prometheus"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/alerts"
	"github.com/sekali-mq/sekali/internal/testing/testkit/pinned"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

type gaugeSource interface {
	Gauges(ctx context.Context) []gauges.Sample
}

// everyGauge has one series of each metric, with the label's name as its value.
type everyGauge struct{}

func (everyGauge) Gauges(context.Context) (all []gauges.Sample) {
	for _, f := range gauges.Families {
		all = append(all, gauges.Sample{Family: f, Labels: f.Labels, Value: 1})
	}

	return all
}

// bothPlugIns returns the series of sekaliprom, and checks that sekaliotel has the same.
func bothPlugIns(t *testing.T, from gaugeSource) map[string]float64 {
	t.Helper()
	direct, converted := prometheus.NewPedanticRegistry(), prometheus.NewRegistry()
	direct.MustRegister(sekaliprom.Health(from))

	exporter, err := otelprometheus.New(
		otelprometheus.WithRegisterer(converted), otelprometheus.WithoutScopeInfo(), otelprometheus.WithoutTargetInfo())
	testkit.Must(t, err)
	telemetry, err := sekaliotel.New(sekaliotel.Config{MeterProvider: sdkmetric.NewMeterProvider(sdkmetric.WithReader(exporter))})
	testkit.Must(t, err)
	testkit.Must(t, telemetry.Health(from))

	r := rig{TB: t}
	want, got := r.scrape(direct), r.scrape(converted)
	if !maps.Equal(want, got) {
		t.Errorf("sekaliprom has\n%v\nand sekaliotel\n%v", want, got)
	}

	return want
}

func TestReleasedHealthMetrics(t *testing.T) {
	facts := pinned.Facts{}
	for series := range bothPlugIns(t, everyGauge{}) {
		name, labels, _ := strings.Cut(series, " ")
		for label := range strings.FieldsSeq(labels) {
			label, _, _ = strings.Cut(label, "=")
			facts.Addf(name, "%s", label)
		}
	}

	facts.Check(t, "testdata/released/health.txt")
}

// A registry refuses two metrics of one name.
func TestHealthMetricsShareNoNameWithThoseOfAProcess(t *testing.T) {
	none := emptyTables{}
	registry := prometheus.NewRegistry()
	for _, c := range []prometheus.Collector{
		sekaliprom.Health(everyGauge{}), sekaliprom.New(),
		sekaliprom.Outbox(none), sekaliprom.Calls(none), sekaliprom.Order(none), sekaliprom.Ready(alwaysReady),
	} {
		testkit.Must(t, registry.Register(c))
	}
}

func TestHealthMetricsOfANilConsoleAreRefused(t *testing.T) {
	telemetry, err := sekaliotel.New(sekaliotel.Config{})
	testkit.Must(t, err)

	var page *console.Handler
	for _, err := range []error{prometheus.NewRegistry().Register(sekaliprom.Health(page)), telemetry.Health(page)} {
		if err == nil || !strings.Contains(err.Error(), "open it first") {
			t.Errorf("got %v", err)
		}
	}
}

type frozen []gauges.Sample

func (f frozen) Gauges(context.Context) []gauges.Sample { return f }

func TestAServiceExportsItsDeadLettersAndTheyAlert(t *testing.T) {
	testkit.FullOnly(t)
	pool := testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	db := sqliteinbox.Database(pool, sqliteinbox.Config{})
	c := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(t.Context(), db, testkit.NewVirtualHost(t), c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	placed := service.Topic[string]{Name: "placed"}
	service.Handle(app, placed, func(context.Context, string) error {
		return inbox.Permanent(errors.New("no such product"))
	}, service.Options{})

	testkit.Serve(t, app)
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return placed.Publish(ctx, app, "7") }))
	testkit.Until(t, "the letter is collected", func() bool {
		return testkit.Count(t, pool, "SELECT count(*) FROM sekali_dead_letters") > 0
	})

	var text string
	handler := app.Handler(console.For(app, func(*http.Request) (string, error) { return "prometheus", nil }))
	testkit.Until(t, "the letter is counted", func() bool {
		page := httptest.NewRecorder()
		handler.ServeHTTP(page, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/ops/metrics", nil))
		text = page.Body.String()
		return strings.Contains(text, `kind="dead_letters"`) && strings.Contains(text, `service="shop"} 1`)
	})

	if firing := alerts.Firing(t, text)[0]; len(firing) != 1 || firing[0].Name != "SekaliDeadLetters" {
		t.Errorf("these alerts fire: %v\n%s", firing, text)
	}
	series := bothPlugIns(t, frozen(console.For(app, nil).Gauges(t.Context())))
	for name, want := range map[string]float64{
		"sekali_healthy scope=service":                        0,
		"sekali_service_instances database=shop service=shop": 1,
	} {
		if got, ok := series[name]; !ok || got != want {
			t.Errorf("%s is not %v: %v", name, want, series)
		}
	}
}
