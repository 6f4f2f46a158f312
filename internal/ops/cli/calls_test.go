package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// courier starts the service with a handler that calls a courier. The first answer for each order is lost, and for the
// order "unlucky" also the second. It counts the calls.
func (d *desk) courier() (made func(order string) int) {
	d.t.Helper()
	var mu sync.Mutex
	requests := make(map[string]int)
	book := func(ctx context.Context, _ []byte) ([]byte, error) {
		mu.Lock()
		defer mu.Unlock()
		order := service.Header(ctx, "event_id")
		requests[order]++
		if requests[order] == 1 || (order == "unlucky" && requests[order] == 2) {
			return nil, errors.New("connection reset by peer")
		}
		return []byte("label of " + order), nil
	}

	d.declare("courier.answered")
	d.book = book
	d.restart()

	return func(order string) int {
		mu.Lock()
		defer mu.Unlock()
		return requests[order]
	}
}

// uncertain sends orders whose calls become uncertain.
func (d *desk) uncertain(orders ...string) {
	d.t.Helper()
	before := d.waitingLetters()
	for i, order := range orders {
		d.publish("courier.book", order, order)
		d.awaitLetters(before + i + 1)
	}
}

func TestUncertainCalls(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		d.call("calls", "list").wants(exitDone, "No call is uncertain: there is no table for calls in")
		made := d.courier()
		d.call("calls", "list").wants(exitDone, "No call is uncertain.")
		d.uncertain("a", "b")
		d.call("calls", "list").wants(exitDone, "uncertain", "courier.book", "Next: sekali calls show ID")
		d.call("status").wants(exitLeft, "Calls stock: courier.book has 2 uncertain calls, the oldest since", "sekali calls list")
		d.call("calls", "list", "--limit", "1").wants(exitDone, "(the first 1; --limit 0 lists all)")
		ids := make(map[string]string)
		for _, line := range d.call("calls", "list", "--json").wants(exitDone).lines() {
			ids[line["key"].(string)] = itoa(line["id"])
		}
		d.call("calls", "show", ids["a"]).wants(exitDone, "Key of the call", "--not-made")
		d.call("explain", "a").wants(exitDone, "Calls (stock)", "uncertain", "Next: sekali calls show "+ids["a"])

		d.call("calls", "resolve", ids["a"], "--why", "x").wants(exitUsage, "did the call take effect?")
		d.call("calls", "resolve", ids["a"], "--not-made").wants(exitUsage, "--why")
		file := filepath.Join(t.TempDir(), "answer")
		if err := os.WriteFile(file, []byte("label 4711"), 0o600); err != nil {
			t.Fatal(err)
		}
		d.call("calls", "resolve", ids["a"], "--made", file, "--why", "the courier has it").wants(exitDone, "Resolved call", "Run ")
		d.call("explain", "b").wants(exitDone, "ask the other service whether its call took effect")
		d.call("dlq", "redrive", "--key", "b", "--verdict", "new", "--as-new", "--dry-run").wants(exitDone, "1 letter can take effect a second time")
		d.until("the answer is published", func() bool { return d.depth("courier.answered") == 1 })
		d.call("calls", "resolve", ids["b"], "--not-made", "--why", "the courier found nothing").wants(exitDone, "Resolved call", "Run ")
		d.until("the call is made again", func() bool { return d.depth("courier.answered") == 2 })
		if a, b := made("a"), made("b"); a != 1 || b != 2 {
			t.Errorf("%d calls for a and %d for b, want 1 and 2", a, b)
		}
		d.call("calls", "resolve", ids["b"], "--not-made", "--why", "again").wants(exitFailed, "is not uncertain")
		d.call("calls", "list").wants(exitDone, "No call is uncertain.")
		d.call("explain", "b").wants(exitDone, "calls resolve", "the courier found nothing", "done")
		d.call("inbox", "forget", "courier.book", "b", "--why", "x").wants(exitFailed, "--as-new")
		d.call("calls", "purge", "--keep", "1h").wants(exitDone, "Deleted 0 calls.")
		d.call("inbox", "rename", "courier.book", "carrier", "--stopped", "--why", "shorter").wants(exitDone, "Renamed courier.book to carrier, with 2 claims")
		d.call("calls", "list", "--state", "all").wants(exitDone, "carrier")
	})
}

func TestUnsentMessagesOfAKey(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.create("outbox")
		s.write("orders.shipped", "order-1", "order-2")
		s.call("explain", "order-1").wants(exitDone, "Waiting in the database (stock)", "orders.shipped", "waits for the relay")
		if r := s.call("explain", "order-3").wants(exitFailed); strings.Contains(r.out, "Waiting in the database") {
			s.t.Errorf("nothing waits:\n%s", r.out)
		}
	})
}
