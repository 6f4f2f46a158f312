package console

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// scrapeWait is how long a scrape waits for a new reading, and readLimit how long that may take.
	scrapeWait = 3 * time.Second
	readLimit  = 45 * time.Second
	// A reading is reused for reusePerInstance for each instance that may read the same tables, within these bounds.
	reusePerInstance   = 2 * time.Second
	minReuse, maxReuse = 5 * time.Second, time.Minute
	// maxStale is how long a reading stands in for a slow one. It covers a scrape interval of two minutes.
	maxStale = maxReuse + 2*time.Minute
)

// reading is the latest health as metrics. Handler.mu guards it.
type reading struct {
	samples []gauges.Sample
	at      time.Time
	reuse   time.Duration
	next    chan struct{} // is closed when the running read ends; nil if none runs
}

// Gauges returns the metrics of the route "metrics". It is for sekaliprom.Health and sekaliotel's Telemetry.Health:
// pass them the Handler.
func (h *Handler) Gauges(ctx context.Context) []gauges.Sample {
	ctx, cancel := context.WithTimeout(ctx, scrapeWait)
	defer cancel()

	if next := h.refresh(); next != nil {
		select {
		case <-next:
		case <-ctx.Done():
		}
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.reading.at) > maxStale || h.ctx.Err() != nil {
		return health.Unanswered(h.system, context.DeadlineExceeded).Gauges()
	}

	return h.reading.samples
}

// refresh starts a read if one is due. The read outlives the scrape, so that a slow system has metrics, too.
func (h *Handler) refresh() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()

	r := h.reading
	if r.next != nil || time.Since(r.at) < r.reuse || h.ctx.Err() != nil {
		return r.next
	}

	r.next = make(chan struct{})
	h.runs.Go(func() {
		ctx, cancel := context.WithTimeout(h.ctx, readLimit)
		defer cancel()

		system := *h.system
		system.Timeout = brokerPatience
		health := health.Read(ctx, system.Reachable(ctx), h.memory)
		done := reading{samples: health.Gauges(), at: time.Now(), reuse: reuse(&system, health)}

		h.mu.Lock()
		defer h.mu.Unlock()
		close(r.next)
		*r = done
	})

	return r.next
}

// reuse grows with the instances of a service, because each of them is scraped.
func reuse(s *system.System, health health.Health) time.Duration {
	if !s.Embedded {
		return minReuse
	}

	return min(max(time.Duration(len(health.Instances))*reusePerInstance, minReuse), maxReuse)
}

// metrics answers with 200 whatever is unreachable: that is one of the problems that it reports.
func (h *Handler) metrics(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", gauges.ContentType)
	_, _ = io.WriteString(w, gauges.Text(h.Gauges(r.Context()))) //nolint:gosec // it is plain text
}
