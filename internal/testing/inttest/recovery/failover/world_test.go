//go:build cluster

package failover

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const insertEffect = "INSERT INTO effects (step, id) VALUES ('%s', %d)"

// setup says where the servers are. The database and the virtual host must be empty.
type setup struct {
	Instances []instance
	Brokers   []string // one URL for each node, for the plain client
	Databases []string // the same; the first must be writable at the start
}

// world is a service under load, and all that was seen of it.
type world struct {
	setup
	t         *testing.T
	processes []*member // of Instances
	pools     []*sql.DB // of Databases
	node      atomic.Int64
	confirmed atomic.Int64 // the last order that the broker has
	stopLoad  func()

	mu     sync.Mutex
	events map[string][]event // by signal
	labels map[string]int     // the courier's orders, by idempotency key
}

type event struct {
	at   time.Time
	text string
}

// start returns when orders flow through all instances. Call finish at the end.
func start(t *testing.T, s setup) *world {
	t.Helper()
	w := &world{setup: s, t: t, events: map[string][]event{}, labels: map[string]int{}}
	w.createTables()

	courier := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.labels[r.Header.Get("Idempotency-Key")], _ = strconv.Atoi(r.FormValue("id"))
	}))
	t.Cleanup(courier.Close)

	for i, in := range s.Instances {
		in.Courier, in.Redrives = courier.URL, i == len(s.Instances)-1
		w.launch(i, in)
		w.await(time.Now(), of("ready", i))
	}

	load, cancel := context.WithCancel(t.Context())
	var producer sync.WaitGroup
	producer.Go(func() { w.produce(load) })
	w.stopLoad = func() { cancel(); producer.Wait() }
	go w.write(t.Context())

	w.await(time.Now(), w.signals(nil)...)

	return w
}

func (w *world) launch(i int, in instance) {
	lines, stdout, err := os.Pipe()
	testkit.Must(w.t, err)
	defer stdout.Close()

	cmd := asInstance.Command(w.t, in)
	cmd.Stdout = stdout
	w.processes = append(w.processes, spawn(w.t, fmt.Sprint("instance", i), cmd))

	go w.observe(i, lines)
}

func (w *world) observe(i int, lines *os.File) {
	defer lines.Close()
	for scanner := bufio.NewScanner(lines); scanner.Scan(); {
		switch kind, text, _ := strings.Cut(scanner.Text(), " "); kind {
		case "handled":
			w.record(of("handlers", i), "")
			w.record("handler of "+text, "")
		case "relayed":
			w.record("relay to "+text, "")
		default:
			w.record(of(kind, i), text)
			w.record(kind, text)
		}
	}
}

func of(kind string, instance int) string { return fmt.Sprintf("%s of instance %d", kind, instance) }

func (w *world) record(signal, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events[signal] = append(w.events[signal], event{time.Now(), text})
}

// since returns the events of a signal after a time.
func (w *world) since(from time.Time, signal string) []event {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, e := range w.events[signal] {
		if e.at.After(from) {
			return w.events[signal][i:]
		}
	}

	return nil
}

// await waits for an event of each signal after a time.
func (w *world) await(from time.Time, signals ...string) {
	w.t.Helper()
	eventually(w.t, "the service", func() error {
		for i, p := range w.processes {
			if !p.Alive() {
				w.t.Fatalf("instance %d has exited", i)
			}
		}
		for _, signal := range signals {
			if len(w.since(from, signal)) == 0 {
				return fmt.Errorf("no sign of %q", signal)
			}
		}
		return nil
	})
}

// finish ends the load, and checks that each confirmed order was paid, booked and shipped once.
func (w *world) finish() {
	w.t.Helper()
	w.stopLoad()

	w.awaitBacklog()
	eventually(w.t, "late copies", func() error {
		for i := range w.Instances {
			if len(w.since(time.Now().Add(-2*time.Second), of("handlers", i))) > 0 {
				return fmt.Errorf("instance %d is still busy", i)
			}
		}
		return w.audit()
	})

	if n := testkit.Count(w.t, w.db(), countLosses); n > 0 {
		w.t.Errorf("%d false alarms of lost commits", n)
	}
	w.t.Logf("%d orders: 0 lost, 0 doubled", w.confirmed.Load())
}

type effect struct {
	step string
	id   int
}

// audit returns the effects that are missing. A doubled one ends the test.
func (w *world) audit() error {
	counts, err := w.effects()
	if err != nil {
		return err
	}
	for e, n := range counts {
		if n > 1 {
			w.t.Fatalf("order %d was %s %d times", e.id, e.step, n)
		}
	}

	var lost missingError
	for id := 1; id <= int(w.confirmed.Load()); id++ {
		for _, step := range []string{"paid", "booked", "shipped"} {
			if e := (effect{step, id}); counts[e] == 0 {
				lost = append(lost, e)
			}
		}
	}
	if len(lost) > 0 {
		return lost
	}

	return nil
}

func (w *world) effects() (map[effect]int, error) {
	ctx, cancel := context.WithTimeout(w.t.Context(), plainTimeout)
	defer cancel()
	rows, err := w.db().QueryContext(ctx, "SELECT step, id FROM effects")
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	counts := map[effect]int{}
	for rows.Next() {
		var e effect
		if err := rows.Scan(&e.step, &e.id); err != nil {
			return nil, err
		}
		counts[e]++
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range w.labels {
		counts[effect{"booked", id}]++
	}

	return counts, rows.Err()
}
