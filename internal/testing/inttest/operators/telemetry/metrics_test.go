package telemetry

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/dashboard"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

// scrape returns the value of each series. For a histogram, it is the number of values.
func (r *rig) scrape(from *prometheus.Registry) map[string]float64 {
	r.Helper()
	families, err := from.Gather()
	r.must(err)
	all := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			name := f.GetName()
			for _, l := range m.GetLabel() {
				name += fmt.Sprintf(" %s=%s", l.GetName(), l.GetValue())
			}
			all[name] = m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	return all
}

// family is the name of a series without its labels.
func family(series string) string {
	name, _, _ := strings.Cut(series, " ")
	return name
}

// TestMetrics makes everything happen that a metric counts. Then all of them must have changed, OpenTelemetry must agree
// with Prometheus, and a real server must answer all queries of the dashboard and the alerts.
func TestMetrics(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t)
	tooLong := strings.Repeat("t", 256) // its messages are set aside
	r.handle("orders", func(ctx context.Context, body []byte) error {
		switch text := string(body); text {
		case "fails":
			return errors.New("no price")
		case "refused":
			return errors.Join(write(ctx, text), r.outbox.Publish(tooLong, message.NewMessageWithContext(ctx, "1", nil)))
		default:
			return write(ctx, text)
		}
	})
	service.HandleCall(r.app, topic("labels"), topic(""), func(context.Context, []byte) ([]byte, error) {
		return nil, errors.New("the answer was lost")
	}, calls.Config{Timeout: 300 * time.Millisecond}, service.Options{})
	r.handle("broken", func(ctx context.Context, _ []byte) error {
		tx, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, "INSERT INTO missing VALUES (1)")
		}
		return err
	})
	r.handle("paused", func(ctx context.Context, _ []byte) error { return write(ctx, "") })
	r.handle("failing", func(context.Context, []byte) error { return errors.New("no stock") })
	stop := r.run()

	before := r.scrape(r.prometheus)
	for series, value := range before {
		if strings.HasPrefix(series, "sekali_") && value != 0 {
			t.Errorf("%s is %v at the start", series, value)
		}
	}
	server := httptest.NewServer(promhttp.HandlerFor(r.prometheus, promhttp.HandlerOpts{}))
	defer server.Close()
	prom := r.startPrometheus()
	late := prometheus.NewRegistry() // of a second service
	lateServer := httptest.NewServer(promhttp.HandlerFor(late, promhttp.HandlerOpts{}))
	defer lateServer.Close()
	r.must(prom.Scrape(map[string][]string{
		"shop": {server.Listener.Addr().String()}, "mail": {lateServer.Listener.Addr().String()},
	}))
	testkit.Until(r, "the first scrape", func() bool {
		answer, err := prom.Query(t.Context(), "sekali_paused")
		return err == nil && len(answer) > 0
	})

	yes := true
	_, err := r.box.Change(t.Context(), "paused", inbox.Change{Paused: &yes}, inbox.Note{Who: "ann", Why: "test"})
	r.must(err)
	for i := range 5 {
		r.sell(t.Context(), "failing", fmt.Sprint("f", i), "")
	}
	for _, m := range [][3]string{
		{"orders", "1", "sold"},
		{"orders", "1", "sold"}, // a duplicate
		{"orders", "1", "other"},
		{"orders", "2", "fails"},
		{"orders", "3", "refused"},
		{"labels", "4", ""},
		{"broken", "5", ""},
	} {
		r.sell(t.Context(), m[0], m[1], m[2])
		testkit.Until(r, "an empty outbox", func() bool { n, _, err := r.outbox.Waiting(t.Context()); return n == 0 && err == nil })
	}
	// An operator's pause is read again after 5 s.
	testkit.Until(r, "the pause", func() bool {
		r.sell(t.Context(), "paused", fmt.Sprint(time.Now().UnixNano()), "")
		return r.scrape(r.prometheus)["sekali_paused cause=operator consumer=paused"] == 1
	})
	want := map[string]float64{
		"sekali_messages_total cause= consumer=orders outcome=processed":        2,
		"sekali_messages_total cause=copy consumer=orders outcome=duplicate":    1,
		"sekali_messages_total cause=conflict consumer=orders outcome=conflict": 1,
		"sekali_messages_total cause=handler consumer=orders outcome=failed":    3,
		"sekali_dead_letters_total cause=handler consumer=orders":               1,
		"sekali_dead_letters_total cause=conflict consumer=orders":              1,
		"sekali_dead_letters_total cause=uncertain_call consumer=labels":        1,
		"sekali_delayed_total cause=handler consumer=orders":                    2,
		"sekali_dead_letters_total cause=handler consumer=failing":              5,
		"sekali_paused cause=configuration consumer=broken":                     1,
		"sekali_attempts consumer=orders":                                       3,
		"sekali_uncertain_calls":                                                1,
		"sekali_outbox_aside":                                                   1,
	}
	wrong := ""
	t.Cleanup(func() { t.Log("last wrong value:", wrong) })
	testkit.Until(r, "the expected values", func() bool {
		got := r.scrape(r.prometheus)
		for series, value := range want {
			if got[series] != value {
				wrong = fmt.Sprintf("%s is %v, want %v", series, got[series], value)
				return false
			}
		}
		return true
	})
	_, err = r.box.Purge(t.Context(), "orders", inbox.PurgeOptions{Keep: time.Nanosecond})
	r.must(err)
	stop()
	r.sell(t.Context(), "orders", "late", "") // no relay runs any more
	r.exec("UPDATE sekali_outbox SET created_at = now() - interval '1 hour'")

	after, converted := r.scrape(r.prometheus), r.scrape(r.converted)
	for name := range before {
		name = family(name)
		if !slices.ContainsFunc(slices.Collect(maps.Keys(after)), func(series string) bool { return family(series) == name && after[series] > 0 }) {
			t.Errorf("nothing has changed %s", name)
		}
	}
	for series, value := range after {
		if got, ok := converted[series]; got != value && family(series) != "sekali_outbox_age_seconds" || !ok && value > 0 {
			t.Errorf("%s is %v, and %v through OpenTelemetry", series, value, got)
		}
	}
	r.must(late.Register(sekaliprom.Health(everyGauge{})))
	r.must(late.Register(sekaliprom.Ready(r.app.Ready))) // 0, because the service has stopped
	r.must(r.prometheus.Register(sekaliprom.Order(oldGaps{})))
	r.askEverything(prom)
}

// askEverything asks the server all queries of the dashboard and the alerts.
func (r *rig) askEverything(prom *dashboard.Prometheus) {
	r.Helper()
	queries, err := prom.Alerts(r.Context())
	r.must(err)
	if len(queries) == 0 {
		r.Error("there are no alerts")
	}
	delete(queries, "SekaliServiceAbsent") // it asks for what is not there: see package alerts
	panels, err := dashboard.Panels("../../../../../docs/dashboards/sekali.json", "1m")
	r.must(err)
	for _, p := range panels {
		for i, target := range p.Targets {
			queries[fmt.Sprint(p.Title, " ", i)] = target.Expr
		}
	}
	for name, query := range queries {
		testkit.Until(r, fmt.Sprintf("data for %s: %s", name, query), func() bool {
			answer, err := prom.Query(r.Context(), query)
			r.must(err)
			return slices.ContainsFunc(answer, func(s dashboard.Series) bool { return !math.IsNaN(s.Values[0]) })
		})
	}
}

// startPrometheus starts a server with the alerts.
func (r *rig) startPrometheus() *dashboard.Prometheus {
	r.Helper()
	testkit.Program(r, "prometheus")
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	p, err := dashboard.Start(ctx, r.TempDir(), "../../../../../docs/dashboards/alerts.yml")
	r.must(err)
	r.Cleanup(p.Stop)
	return p
}
