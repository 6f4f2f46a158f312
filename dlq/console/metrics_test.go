package console

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// gatedBroker answers once its gate is closed. The depth of its queue is the number of the question.
type gatedBroker struct {
	gate  chan struct{}
	asked atomic.Int64
}

func (*gatedBroker) VirtualHost() string { return "shop" }

func (b *gatedBroker) Depth(ctx context.Context, queue string) (dlq.Depth, error) {
	if queue != "orders" {
		return dlq.Depth{}, nil
	}

	n := b.asked.Add(1)
	select {
	case <-b.gate:
		return dlq.Depth{Waiting: int(n), Consumers: 1}, nil
	case <-ctx.Done():
		return dlq.Depth{}, ctx.Err()
	}
}

func newExporter(t *testing.T) (*Handler, *gatedBroker) {
	t.Helper()
	db, box := testinbox.New(t, "sqlite")
	stock := inbox.Consumer{Name: "stock", Queue: wire.QueueName("shop", "orders"), KeyRule: "header"}
	testkit.Must(t, box.Register(t.Context(), stock))
	testkit.Must(t, dlq.Migrate(t.Context(), db))
	letters, err := dlq.Open(t.Context(), db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
	testkit.Must(t, err)

	broker := &gatedBroker{gate: make(chan struct{})}
	viewer := func(*http.Request) (string, error) { return "vic", ErrViewer }
	h, err := New(letters, Config{Authorize: viewer, Broker: broker})
	testkit.Must(t, err)
	t.Cleanup(func() { h.Close() })

	return h, broker
}

func (h *Handler) ageReading(by time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reading.at = h.reading.at.Add(-by)
}

// impatientScrape does not wait for a read.
func impatientScrape(t *testing.T, h *Handler) string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	return gauges.Text(h.Gauges(ctx))
}

func TestScrapesShareOneReading(t *testing.T) {
	h, broker := newExporter(t)
	close(broker.gate)

	var scrapes sync.WaitGroup
	for range 20 {
		scrapes.Go(func() { h.Gauges(t.Context()) })
	}
	scrapes.Wait()
	testkit.Until(t, "the first reading", func() bool { return strings.Contains(impatientScrape(t, h), "queue_waiting") })
	if n := broker.asked.Load(); n != 1 {
		t.Errorf("the broker was asked %d times", n)
	}

	h.ageReading(minReuse)
	testkit.Until(t, "the next reading", func() bool { return strings.Contains(impatientScrape(t, h), `queue="orders"} 2`) })
}

func TestASlowReadOutlivesItsScrapeAndIsNeverTakenForHealth(t *testing.T) {
	const unanswered = `kind="unreachable",part="the health of the system"} 1`
	h, broker := newExporter(t)
	testkit.Says(t, impatientScrape(t, h), unanswered, `sekali_healthy{scope="service"} 0`)

	close(broker.gate)
	testkit.Until(t, "the reading", func() bool { return strings.Contains(impatientScrape(t, h), "queue_waiting") })

	broker.gate = make(chan struct{})
	h.ageReading(maxReuse)
	testkit.Says(t, impatientScrape(t, h), "queue_waiting")

	h.ageReading(maxStale)
	if text := impatientScrape(t, h); strings.Contains(text, "queue_waiting") || !strings.Contains(text, unanswered) {
		t.Errorf("an old reading was served:\n%s", text)
	}
}

func TestMoreInstancesReadLessOften(t *testing.T) {
	for instances, want := range map[int]time.Duration{0: 5 * time.Second, 10: 20 * time.Second, 500: time.Minute} {
		health := health.Health{Instances: make([]queues.Instance, instances)}
		if got := reuse(&system.System{Embedded: true}, health); got != want {
			t.Errorf("each of %d instances reads every %v, want %v", instances, got, want)
		}
		if got := reuse(&system.System{}, health); got != minReuse {
			t.Errorf("the only exporter of %d instances reads every %v", instances, got)
		}
	}
}
