package main

import (
	"runtime"
	"slices"
	"sync"
	"time"
)

// meter measures how many messages a run settles, how long each takes, and how much this
// process allocates for them.
type meter struct {
	skip, want int           // messages before the clock runs, and while it runs; 0: start and stop decide
	done       chan struct{} // closed after want messages

	mu      sync.Mutex
	settled int
	took    []time.Duration
	elapsed time.Duration
	allocs  uint64

	began  time.Time
	before uint64
}

// newMeter starts by itself when skip messages are settled: connections are open then. It
// stops after want more.
func newMeter(skip, want int) *meter {
	return &meter{skip: skip, want: want, done: make(chan struct{})}
}

func mallocs() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Mallocs
}

// start lets the clock run, also after a stop.
func (m *meter) start() {
	m.before = mallocs()
	m.began = time.Now()
}

func (m *meter) stop() {
	m.elapsed += time.Since(m.began)
	m.allocs += mallocs() - m.before
}

// settle counts a message. took is 0 if nothing measures it.
func (m *meter) settle(took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.settled++
	if took > 0 {
		m.took = append(m.took, took)
	}
	switch {
	case m.want == 0:
	case m.settled == m.skip:
		m.start()
	case m.settled == m.skip+m.want:
		m.stop()
		close(m.done)
	}
}

// rate returns the messages a second while the clock ran.
func (m *meter) rate() float64 {
	n := m.want
	if n == 0 {
		n = m.settled
	}
	return float64(n) / max(m.elapsed.Seconds(), 1e-9)
}

// print adds the figures that were measured.
func (m *meter) print(r *report, name string) {
	r.add(name, m.rate(), "messages/s")
	m.printLatency(r, name)
}

func (m *meter) printLatency(r *report, name string) {
	if len(m.took) > 0 {
		slices.Sort(m.took)
		for _, p := range []int{50, 99, 100} {
			r.add(name+", p"+number(float64(p)), float64(m.took[min(len(m.took)-1, len(m.took)*p/100)])/1e6, "ms")
		}
	}
}
