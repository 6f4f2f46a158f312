package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/sekali-mq/sekali/internal/testing/testkit/dashboard"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// watch is the parent's side of -observe: a Prometheus that scrapes all processes, and the trace of one order.
type watch struct {
	file       string // for the picture
	folder     string
	began      time.Time
	prometheus *dashboard.Prometheus
	addresses  map[*fleet.Process]string
	spans      []span
}

func newWatch(ctx context.Context, file string) (w *watch, err error) {
	w = &watch{file: file, began: time.Now(), addresses: make(map[*fleet.Process]string)}
	if w.folder, err = os.MkdirTemp("", "pipeline"); err != nil {
		return nil, err
	}
	if w.prometheus, err = dashboard.Start(ctx, w.folder, "../../../docs/dashboards/alerts.yml"); err != nil {
		return nil, errors.Join(err, os.RemoveAll(w.folder))
	}
	fmt.Fprintln(os.Stderr, "Prometheus:", w.prometheus.URL)
	return w, nil
}

func (w *watch) stop() error {
	w.prometheus.Stop()
	return os.RemoveAll(w.folder)
}

// line takes what an observed process tells.
func (w *watch) line(from *fleet.Process, word, more string) error {
	switch word {
	case serving:
		w.addresses[from] = more
		jobs := make(map[string][]string)
		for p, address := range w.addresses {
			jobs[p.Role] = append(jobs[p.Role], address)
		}
		return w.prometheus.Scrape(jobs)
	case spanned:
		var s span
		if err := json.Unmarshal([]byte(more), &s); err != nil {
			return err
		}
		w.spans = append(w.spans, s)
	}
	return nil
}

// follow begins the trace of an order. All services continue it.
func (w *watch) follow(msg *message.Message) {
	traces := sdktrace.NewTracerProvider(sdktrace.WithSyncer(exporter{"shop", func(s span) { w.spans = append(w.spans, s) }}))
	ctx, root := traces.Tracer("shop").Start(context.Background(), "sell "+msg.Metadata.Get("event_id"))
	defer root.End()
	propagation.TraceContext{}.Inject(ctx, propagation.MapCarrier(msg.Metadata))
}

// draw draws the dashboard as it is now. A rate needs two scrapes, so a short run waits for them.
func (w *watch) draw(ctx context.Context) error {
	for scraped := false; !scraped; {
		answer, err := w.prometheus.Query(ctx, "min(count_over_time(sekali_messages_total[1m])) > 2")
		if err != nil {
			return err
		}
		scraped = len(answer) > 0
		time.Sleep(100 * time.Millisecond)
	}
	panels, err := dashboard.Panels("../../../docs/dashboards/sekali.json", "5s")
	if err != nil {
		return err
	}
	// The pipeline exports no health metrics.
	panels = slices.DeleteFunc(panels, func(p dashboard.Panel) bool { return strings.Contains(p.Description, "sekaliprom.Health") })
	file, err := os.Create(w.file)
	if err != nil {
		return err
	}
	return errors.Join(w.prometheus.Draw(ctx, file, panels, w.began, time.Now()), file.Close())
}

// tree draws the trace: each span under its parent, with its service, its start after that of the trace, how long it
// took, and its outcome.
func tree(spans []span) string {
	slices.SortFunc(spans, func(a, b span) int { return a.Start.Compare(b.Start) })
	var text strings.Builder
	var draw func(parent, indent string)
	draw = func(parent, indent string) {
		for _, s := range spans {
			if s.Parent == parent {
				fmt.Fprintf(&text, "%6d ms  %-9s%-50s%5d ms  %s\n", s.Start.Sub(spans[0].Start).Milliseconds(), s.Service, indent+s.Name, s.End.Sub(s.Start).Milliseconds(), s.Outcome)
				draw(s.ID, indent+"  ")
			}
		}
	}
	draw("0000000000000000", "")
	return text.String()
}
