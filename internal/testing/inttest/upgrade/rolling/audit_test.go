//go:build long

package rolling

import (
	"net/http"
	"slices"
	"strings"
	"sync"
)

const countLetters = "SELECT COUNT(DISTINCT message_key) FROM sekali_dead_letters WHERE consumer_name <> 'charges'"

type effect struct{ order, step string }

// signatures name the builds that handled a message, wrote it to the outbox, and relayed it.
type signatures struct{ handler, writer, relay string }

// provider makes a charge once for each idempotency key.
type provider struct {
	mu   sync.Mutex
	keys map[string]map[string]bool // by path
}

func (p *provider) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.keys[r.URL.Path] == nil {
		p.keys[r.URL.Path] = map[string]bool{}
	}
	p.keys[r.URL.Path][r.Header.Get("Idempotency-Key")] = true
}

func (w *world) readEffects() {
	rows, err := w.db.Query("SELECT order_id, step, handled_by, written_by, relayed_by FROM effects")
	w.must(err)
	defer rows.Close()

	w.effects = map[effect]signatures{}
	for rows.Next() {
		var e effect
		var by signatures
		w.must(rows.Scan(&e.order, &e.step, &by.handler, &by.writer, &by.relay))
		if first, doubled := w.effects[e]; doubled {
			w.t.Fatalf("doubled: %v, by %+v and %+v", e, first, by)
		}
		w.effects[e] = by
	}
	w.must(rows.Err())
}

func (w *world) happened(order, step string) bool {
	_, ok := w.effects[effect{order, step}]
	return ok
}

func (w *world) missing(orders []string) (all []effect) {
	for _, order := range orders {
		for _, step := range w.steps {
			if !w.happened(order, step) {
				all = append(all, effect{order, step})
			}
		}
	}
	return all
}

// audit checks the final state, when no instance runs.
func (w *world) audit() {
	w.readEffects()
	if lost := w.missing(w.orders); len(lost) > 0 || len(w.effects) != len(w.orders)*len(w.steps) {
		w.t.Errorf("%d effects of %d orders; lost: %v", len(w.effects), len(w.orders), lost)
	}

	w.provider.mu.Lock()
	defer w.provider.mu.Unlock()
	for _, order := range w.orders {
		for _, charge := range w.charges {
			if keys := w.provider.keys["/"+charge+"/"+order]; len(keys) != 1 || keys[""] {
				w.t.Errorf("the %s of %s was charged with the keys %v; want one key", charge, order, keys)
			}
		}
	}
	w.auditOrder()

	for query, want := range map[string]int{
		countLetters: w.letters,
		"SELECT COUNT(*) FROM sekali_dead_letters WHERE state <> 'resolved'": 0,
		"SELECT COUNT(*) FROM sekali_calls WHERE state <> 'done'":            0,
		"SELECT COUNT(*) FROM sekali_outbox_aside":                           0,
	} {
		if got := w.count(query); got != want {
			w.t.Errorf("%s: got %d, want %d", query, got, want)
		}
	}

	handled, relayed := map[string]int{}, map[string]int{}
	for _, by := range w.effects {
		handled[by.handler]++
		if by.writer != by.relay {
			relayed[by.relay]++
		}
	}
	if relayed["old"] == 0 || relayed["new"] == 0 {
		w.t.Error("each build must relay rows of the other")
	}
	w.t.Logf("%d orders; effects by build: %v; rows relayed for the other build: %v", len(w.orders), handled, relayed)
}

// auditOrder wants the nth effect of each group to have the number n, and each build to run what the other one held.
func (w *world) auditOrder() {
	if n := w.count("SELECT COUNT(*) FROM changes WHERE number <> place"); n > 0 {
		w.t.Errorf("disordered: %d effects", n)
	}
	if n := w.count("SELECT COUNT(*) FROM (SELECT DISTINCT group_key, number FROM changes) c"); n != len(w.orders) {
		w.t.Errorf("%d orders have %d different numbers", len(w.orders), n)
	}

	for i, want := range []string{"new", "old"} {
		if by := w.effects[effect{w.held[i], "changed"}].handler; by != want {
			w.t.Errorf("the %s build ran %s; want the %s one", by, w.held[i], want)
		}
	}
}

// awaitKept waits until sekali_sent has each message of these orders.
func (w *world) awaitKept(orders []string) {
	if !w.keeps {
		return
	}

	for _, order := range orders {
		w.until("the kept messages of "+order, func() bool {
			const messages = 5 // shipped, reminded, changed, the call and its answer
			return messages == w.count("SELECT COUNT(DISTINCT event_id) FROM sekali_sent WHERE payload = '"+order+"'")
		})
	}
}

// auditKeeping wants no kept message without KeepSent. With it, the relays of both builds must have kept all messages.
func (w *world) auditKeeping() {
	if !w.keeps {
		if n := w.count("SELECT COUNT(*) FROM sekali_sent"); n > 0 {
			w.t.Errorf("%d messages were kept without KeepSent", n)
		}
		return
	}

	warned := slices.ContainsFunc(w.instances, func(in *instance) bool {
		return strings.Contains(in.Log.String(), "without keeping them")
	})
	if warned {
		w.t.Error("an instance has warned of a relay that keeps all messages")
	}
	w.awaitKept(w.orders)
}

// auditCallLetters wants each build to have repeated the open calls of the other.
func (w *world) auditCallLetters() {
	if n := w.count("SELECT COUNT(*) FROM sekali_dead_letters WHERE consumer_name = 'charges'"); n > 0 {
		w.t.Errorf("%d calls became dead letters", n)
	}
}
