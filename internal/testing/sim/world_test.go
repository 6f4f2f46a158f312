package sim

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// world is the state of one run. It must be created and closed inside a bubble.
type world struct {
	seed   uint64
	began  time.Time
	ctx    context.Context
	cancel context.CancelFunc
	tasks  sync.WaitGroup

	broker      *brokerServer
	deployments []*deployment
	commands    atomic.Int64 // runs of the CLI

	mu     sync.Mutex
	trace  io.Writer // may be nil
	phase  phase
	visits map[site]int
	result result

	arrivals map[arrival]time.Duration // the next place
}

type result struct {
	violations []string
	digest     uint64 // of the operations, their order and their times; equal digests mean equal histories
	operations int
	elapsed    time.Duration
	counts     map[string]int // of faults, operators' actions and Sekali's warnings
}

// maxOperations is far more than any seed needs. Only a hot loop reaches it.
const maxOperations = 500_000

func newWorld(seed uint64, trace io.Writer) *world {
	// A bubble begins in the year 2000, which Sekali takes for "since always".
	time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)))

	w := &world{seed: seed, trace: trace, phase: noFaults, began: time.Now(), visits: map[site]int{}}
	w.ctx, w.cancel = context.WithCancel(context.Background())
	w.result.counts = map[string]int{}
	w.arrivals = map[arrival]time.Duration{}
	w.broker = newBrokerServer(w)

	return w
}

// close kills all processes, and waits for their goroutines.
func (w *world) close() result {
	elapsed := w.elapsed()
	w.cancel()
	w.tasks.Wait()
	time.Sleep(2 * time.Minute) // for the last timeouts

	w.mu.Lock()
	defer w.mu.Unlock()
	w.result.elapsed = elapsed

	return w.result
}

// sleep reports whether the world still runs after d.
func (w *world) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-w.ctx.Done():
		return false
	}
}

func (w *world) elapsed() time.Duration { return time.Since(w.began) }

// operation adds to the history. It returns the fault to inject, and a generator for the operation's other decisions.
// detail tells simultaneous operations apart, and must not contain generated IDs.
func (w *world) operation(who string, s site, detail string) (fault, *rng) {
	r := w.rand(who, string(s.at), s.name, detail)
	progress.Add(1)

	w.mu.Lock()
	f := w.drawFault(s, r)
	w.result.digest = new(rng(w.result.digest ^ r.next())).next()
	w.result.operations++
	hot := w.result.operations == maxOperations
	w.mu.Unlock()

	if hot {
		w.failf("hot loop: %d operations, the last is %s %s", maxOperations, s.at, s.name)
	}
	if f != noFault {
		detail += " FAULT: " + string(f)
	}
	if w.trace != nil {
		w.tracef(who, "%s %s | %s", s.at, s.name, detail)
	}

	return f, r
}

// arrival is a statement that reaches a database at some instant.
type arrival struct {
	at   time.Duration
	text string
}

// placeOf returns how many equal statements already arrive in that instant, as when two readers of one process begin a
// transaction together. A bubble fires equal timers in random order, so each statement waits that many nanoseconds more.
func (w *world) placeOf(a arrival) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	place := w.arrivals[a]
	w.arrivals[a]++

	return place
}

// failf records the violation of an invariant.
func (w *world) failf(format string, args ...any) {
	w.tracef("checker", "VIOLATION: "+format, args...)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.result.violations = append(w.result.violations, fmt.Sprintf(format, args...))
}

func (w *world) failed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return len(w.result.violations) > 0
}

func (w *world) count(what string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.result.counts[what]++
}

func (w *world) tracef(who, format string, args ...any) {
	if w.trace == nil {
		return
	}
	line := strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", " ")

	w.mu.Lock()
	defer w.mu.Unlock()
	fmt.Fprintf(w.trace, "%16.9f %-12s %.800s\n", w.elapsed().Seconds(), who, line)
}

// logHandler counts the warnings of a process, and writes its log to the trace.
type logHandler struct {
	process *process
	attrs   []slog.Attr
}

func (h logHandler) Enabled(_ context.Context, level slog.Level) bool {
	return h.process.alive() && (level >= slog.LevelWarn || h.process.world.trace != nil)
}

func (h logHandler) Handle(_ context.Context, r slog.Record) error {
	w := h.process.world
	if r.Level >= slog.LevelWarn {
		w.count(fmt.Sprintf("log: %.70s", r.Message))
	}
	w.tracef(h.process.name, "LOG %s %s %v %v", r.Level, r.Message, h.attrs, slices.Collect(r.Attrs))

	return nil
}

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return logHandler{h.process, slices.Concat(h.attrs, attrs)}
}

func (h logHandler) WithGroup(string) slog.Handler { return h }

// check panics if the simulation itself is broken. Most of its goroutines cannot call t.Fatal.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
