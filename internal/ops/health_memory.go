package ops

import (
	"context"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// UntouchedAfter is how long a backlog must be watched. The heartbeat that reports its first message is due by then.
	UntouchedAfter = inbox.ReportEvery + 5*time.Second
	// compareAtOnce is the most consumers for whose comparison with sent messages a page waits.
	compareAtOnce = 10
	// compareEvery is how often more of them are compared, and compareLimit how long that may take.
	compareEvery, compareLimit = 30 * time.Second, 2 * time.Minute
)

// Memory is what a program that reads Health again and again remembers. The zero value is ready.
type Memory struct {
	// Patient makes Health wait for each comparison with sent messages, also in a large system.
	Patient bool

	mu        sync.Mutex
	idle      map[[2]string]time.Time // since when, by inbox and consumer
	looked    time.Time
	compared  sample
	comparing chan struct{} // closed at its end; nil if none runs
}

// Wait returns when no comparison uses the databases in the background, or ctx ends.
func (m *Memory) Wait(ctx context.Context) {
	m.mu.Lock()
	done := m.comparing
	m.mu.Unlock()

	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
}

// watchBacklogs sets Untouched. One look cannot tell a backlog that no one takes from one that has just come.
func (h *Health) watchBacklogs(m *Memory) {
	if m == nil {
		m = new(Memory)
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	idle := make(map[[2]string]time.Time)
	for i, q := range h.Queues {
		if !q.idle {
			continue
		}

		key := [2]string{q.Inbox, q.Consumer}
		since, seen := m.idle[key]
		if !seen || h.At.Sub(m.looked) > RecentWindow { // or it may be another backlog
			since = h.At
		}
		idle[key], h.Queues[i].Untouched = since, h.At.Sub(since) >= UntouchedAfter
		if !h.Queues[i].Untouched {
			h.Undecided = true
			h.caveatf(q.Inbox, "whether the consumer of %s takes its messages: its next heartbeat will tell", q.Label())
		}
	}
	m.idle, m.looked = idle, h.At
}

// latest returns the last comparison, unless it is long past. If it is due, the next one starts in the background.
func (m *Memory) latest(ctx context.Context, s *System) sample {
	m.mu.Lock()
	defer m.mu.Unlock()

	age := time.Since(m.compared.at)
	if age >= compareEvery && m.comparing == nil {
		m.comparing = make(chan struct{})
		go func() {
			found := s.compare(context.WithoutCancel(ctx), compareLimit)

			m.mu.Lock()
			defer m.mu.Unlock()
			close(m.comparing)
			m.compared, m.comparing = found, nil
		}()
	}
	if age > RecentWindow {
		return sample{}
	}

	return m.compared
}
