//go:build long

package shop

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/shop/fake"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestOrdersThatArePostedTwiceSurviveKillsAndCuts(t *testing.T) {
	storm(t, compile(t, nil), "AMQP_URL="+testkit.NewVirtualHost(t), 1000, 20)
}

// storm posts each order twice, kills instances and cuts their commits meanwhile, and checks all effects.
func storm(t *testing.T, program, broker string, orders, kills int) {
	r := newRig(t, program, func(*rig, fake.Payment) {}, broker)

	responses := make([][2]string, orders)
	var conflicts atomic.Int64
	var clients sync.WaitGroup
	cuts := 0

	for round := range kills {
		placed := r.count("orders")
		lostAnswer, lostRequest := r.proxy.LoseAnswer("COMMIT", 3+round), r.proxy.LoseRequest("COMMIT", 30+round)
		for order := round * orders / kills; order < (round+1)*orders/kills; order++ {
			for twin := range 2 { // to one instance or to both
				clients.Go(func() { responses[order][twin] = r.post(t.Context(), twin&(order/2), order, &conflicts) })
			}
		}

		for _, struck := range []<-chan struct{}{lostAnswer.Struck(), lostRequest.Struck()} {
			select {
			case <-struck:
				cuts++
			case <-time.After(time.Minute):
				t.Fatal("no COMMIT was cut")
			}
		}
		testkit.Until(t, "orders are in flight", func() bool { return r.count("orders") >= placed+2*round })
		r.processes[round%2].Kill()
		r.start(round % 2)
	}
	clients.Wait()

	if !testkit.Poll(5*time.Minute, func() bool { return len(r.mailed()) == orders && r.count("sekali_outbox") == 0 }) {
		t.Errorf("%d of %d customers have a mail", len(r.mailed()), orders)
	}

	ids := r.checkResponses(responses)
	r.checkTables(orders)
	r.checkCharges(ids)
	r.checkTraces(orders)
	t.Logf("%d orders, %d kills, %d cuts at COMMIT, %d responses with status 409, %d mails", orders, kills, cuts, conflicts.Load(), len(r.mails))
}

// mailed returns the Message-ID for each customer who has a mail. A repeated mail must have the same.
func (r *rig) mailed() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()

	ids := map[string]string{}
	for _, m := range r.mails {
		if first, ok := ids[m.To]; ok && first != m.ID || !strings.HasSuffix(m.Subject, "is paid") {
			r.t.Fatalf("mail %+v, after one with the ID %q", m, first)
		}
		ids[m.To] = m.ID
	}

	return ids
}

// checkResponses returns the number of each order by its ID.
func (r *rig) checkResponses(responses [][2]string) map[string]int {
	ids := map[string]int{}
	for order, both := range responses {
		var id string
		testkit.Must(r.t, r.db.QueryRow("SELECT id FROM orders WHERE email = $1", fmt.Sprint(order, "@example.com")).Scan(&id))
		if both[0] != both[1] || !strings.HasPrefix(both[0], "201") || !strings.Contains(both[0], id) {
			r.t.Errorf("order %d has the ID %s, and the responses %q", order, id, both)
		}
		ids[id] = order
	}

	return ids
}

func (r *rig) checkTables(orders int) {
	for from, want := range map[string]int{
		"orders": orders, "orders WHERE state = 'paid'": orders,
		"reservations": orders, "(SELECT DISTINCT order_id FROM reservations) r": orders,
		fmt.Sprint("stock WHERE item = 'lamp' AND n = ", 5000-orders/2): 2,
		"sekali_dead_letters": 0, "sekali_outbox_later": 0, "sekali_queued": 0,
	} {
		if got := r.count(from); got != want {
			r.t.Errorf("%s: %d rows, want %d", from, got, want)
		}
	}
}

func (r *rig) checkCharges(ids map[string]int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	charged := map[string]bool{}
	for _, p := range r.payments {
		order, known := ids[p.Order]
		if !known || charged[p.Order] || p.Kind != "charge" || p.Merchant != tenantOf(order) ||
			!strings.Contains(p.Header.Get("Traceparent"), traceOf(order)) {
			r.t.Errorf("payment %+v: known %t, charged before %t", p, known, charged[p.Order])
		}
		charged[p.Order] = true
	}
	if len(charged) != len(ids) {
		r.t.Errorf("%d orders were charged", len(charged))
	}
}

// checkTraces wants each step of an order in the trace of its client, and no other trace. A kill can lose the span of a
// request, which ends after the commit.
func (r *rig) checkTraces(orders int) {
	files, err := filepath.Glob(filepath.Join(r.dir, "*.spans"))
	testkit.Must(r.t, err)

	names := map[string]string{} // by trace
	for _, name := range files {
		text, err := os.ReadFile(name)
		testkit.Must(r.t, err)
		for line := range bytes.Lines(text[:bytes.LastIndexByte(text, '\n')+1]) {
			var span struct {
				Name        string `json:"Name"`
				SpanContext struct {
					TraceID string `json:"TraceID"`
				} `json:"SpanContext"`
			}
			testkit.Must(r.t, json.Unmarshal(line, &span))
			names[span.SpanContext.TraceID] += span.Name + "\n"
		}
	}

	for order := range orders {
		testkit.Says(r.t, names[traceOf(order)], "handle stock", "handle orders", "handle payments.charge", "handle mail")
	}
	if len(names) != orders {
		r.t.Errorf("%d traces for %d orders", len(names), orders)
	}
}

func TestAChargeThatComesAfterTheTimeoutIsRefunded(t *testing.T) {
	r := newRig(t, compile(t, nil), func(r *rig, _ fake.Payment) {
		testkit.Poll(time.Minute, func() bool { return r.count("orders WHERE state = 'expired'") == 1 })
	}, "PAY_WITHIN=1ms", "BROKER_URL="+testkit.NewVirtualHost(t))

	r.post(t.Context(), 0, 0, new(atomic.Int64))
	testkit.Until(t, "the order is refunded", func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return len(r.payments) == 2 && len(r.mails) == 1 && r.count("reservations") == 0
	})

	if r.payments[0].Kind != "charge" || r.payments[1].Kind != "refund" || r.count("stock WHERE item = 'lamp' AND n = 5000") != 2 {
		t.Errorf("payments %+v, or the stock was not released", r.payments)
	}
	testkit.Says(t, r.mails[0].Subject, "expired")
	if n := r.log.Count("WARN") + r.log.Count("ERROR"); n > 0 {
		t.Errorf("the log has %d warnings", n)
	}
}
