package health

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// UntouchedAfter is how long a backlog must be watched. The heartbeat that reports its first message is due by then.
	UntouchedAfter = inbox.ReportEvery + 5*time.Second
	// smallSystem is the most queues of which a page reads everything anew.
	smallSystem = 10
	// slowEvery is how often the costly facts of a larger one are read.
	slowEvery = 30 * time.Second
	// retryQueuesEvery is how often a consumer with stored retries is searched for retry queues, if it had none.
	retryQueuesEvery = time.Hour
	// largeTable is the number of rows from which table sekali_queued is such a costly fact.
	largeTable = 50_000
	// compareLimit is how long a comparison with sent messages may take in the background.
	compareLimit = 2 * time.Minute
)

// Memory is what a program that reads Health again and again remembers. The zero value is ready.
type Memory struct {
	// Patient makes Read compare sent messages itself, within compareBudget, and never in the background.
	Patient bool

	mu         sync.Mutex
	suspicions map[suspicion]firstLook
	looked     time.Time
	queues     int      // at the last look
	absent     sync.Map // until when a queue is taken not to exist, by name
	noRetries  sync.Map // when a longest retry queue was missing, by name
	large      sync.Map // the last retryReading of a largeTable, by database
	compared   sample
	due        time.Time     // of the next comparison
	comparing  chan struct{} // closed at its end; nil if none runs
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

// noteAbsent remembers that an optional queue does not exist. To say so costs RabbitMQ ten times as much as a count,
// and a line in its log. The times differ, so that no look asks for all of them again.
func (m *Memory) noteAbsent(queue string) {
	if m != nil {
		m.absent.Store(queue, time.Now().Add(slowEvery/2+rand.N(slowEvery/2)))
	}
}

// lacks reports whether a large system had no such queue a moment ago.
func (m *Memory) lacks(queue string) bool {
	if m == nil {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	found, _ := m.absent.Load(queue)
	until, _ := found.(time.Time)

	return m.queues > smallSystem && time.Now().Before(until)
}

func (m *Memory) noteNoRetryQueues(longest string) {
	if m != nil {
		m.noRetries.Store(longest, time.Now())
	}
}

// lacksRetryQueues spares the broker's log a line for each scrape of the metrics.
func (m *Memory) lacksRetryQueues(longest string) bool {
	if m == nil {
		return false
	}
	found, _ := m.noRetries.Load(longest)
	at, _ := found.(time.Time)

	return time.Since(at) < retryQueuesEvery
}

// retriesOf calls scan, unless the database had a largeTable a moment ago.
func (m *Memory) retriesOf(database string, scan func() (retryReading, error)) (retryReading, error) {
	if m == nil {
		return scan()
	}
	kept, _ := m.large.Load(database)
	if last, ok := kept.(retryReading); ok && time.Since(last.at) < slowEvery {
		return last, nil
	}

	found, err := scan()
	var rows int64
	for _, t := range found.tables {
		rows += t.Rows
	}
	if err == nil && rows >= largeTable && !found.partial() { // metrics share the Memory, and need exact counts
		m.large.Store(database, found)
	}

	return found, err
}

// comparesSlowly reports whether a comparison runs in the background, or the last one there has exceeded a budget.
func (m *Memory) comparesSlowly(budget time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.comparing != nil || m.compared.took > budget
}

// latest returns the last comparison, unless it is long past. If it is due, the next one starts in the background.
func (m *Memory) latest(ctx context.Context, s *system.System) sample {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.comparing == nil && time.Now().After(m.due) {
		m.comparing = make(chan struct{})
		go func() {
			found := compare(context.WithoutCancel(ctx), s, compareLimit)

			m.mu.Lock()
			defer m.mu.Unlock()
			defer close(m.comparing)
			m.compared, m.comparing, m.due = found, nil, time.Now().Add(slowEvery) // a slow one pauses, too
		}()
	}
	if time.Since(m.compared.at) > RecentWindow {
		return sample{}
	}

	return m.compared
}
