package kafka

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// gatherWait is how long a survey waits for others that still ask Kafka.
const gatherWait = 250 * time.Millisecond

// rowsByQueue has rows of one broker. Its readers share it, and must not change it.
type rowsByQueue map[string][]offsets.Position

func readBrokerRows(q *sqldb.Tx, broker string) rowsByQueue {
	all := make(rowsByQueue)
	for _, row := range offsets.OfBroker(q, broker) {
		all[row.Queue] = append(all[row.Queue], row)
	}

	return all
}

// sharedRows lets the surveys of all subscriptions share one query. A survey only gets the result of a query that began
// after the survey had asked, so the rows are as new as if it had read them itself.
type sharedRows struct {
	origin   time.Time     // of the common beat
	querying chan struct{} // has a value during a query
	begun    atomic.Int64  // counts the queries
	latest   atomic.Pointer[rowsResult]

	mu       sync.Mutex
	expected int           // the surveys that will soon read
	gathered chan struct{} // is closed while expected is 0
}

type rowsResult struct {
	rows  rowsByQueue
	query int64
	at    time.Time
}

func newSharedRows() *sharedRows {
	s := &sharedRows{origin: time.Now(), querying: make(chan struct{}, 1), gathered: make(chan struct{})}
	s.latest.Store(new(rowsResult))
	close(s.gathered)

	return s
}

// nextBeat returns the same moment to all subscriptions, so that their surveys meet.
func (s *sharedRows) nextBeat(every time.Duration) time.Time {
	return s.origin.Add(time.Since(s.origin).Truncate(every) + every)
}

// expect makes other readers wait briefly, until arrive is called. Further calls of arrive do nothing.
func (s *sharedRows) expect() (arrive func()) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.expected == 0 {
		s.gathered = make(chan struct{})
	}
	s.expected++

	return sync.OnceFunc(func() {
		s.mu.Lock()
		defer s.mu.Unlock()

		s.expected--
		if s.expected == 0 {
			close(s.gathered)
		}
	})
}

// read calls arrive, and returns the rows as they are now, or later.
func (s *sharedRows) read(ctx context.Context, arrive func(), query func() (rowsByQueue, error)) (rowsByQueue, error) {
	outdated := s.begun.Load()
	s.mu.Lock()
	gathered := s.gathered
	s.mu.Unlock()
	arrive()

	select {
	case <-gathered:
	case <-time.After(gatherWait):
	}
	select {
	case s.querying <- struct{}{}:
		defer func() { <-s.querying }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}

	if latest := s.latest.Load(); latest.query > outdated {
		return latest.rows, nil
	}

	number := s.begun.Add(1)
	rows, err := query()
	if err != nil {
		return nil, err
	}
	s.latest.Store(&rowsResult{rows: rows, query: number, at: time.Now()})

	return rows, nil
}

// recent returns the rows of a queue at the latest check, or nil if no subscription checks.
func (s *sharedRows) recent(queue string) []offsets.Position {
	if latest := s.latest.Load(); time.Since(latest.at) < checkEvery+storeEvery {
		return latest.rows[queue]
	}

	return nil
}

// readSharedRows is readRows with a query that other subscriptions share.
func (s *subscription) readSharedRows(ctx context.Context, arrive func()) (own, former []offsets.Position, err error) {
	all, err := s.broker.rows.read(ctx, arrive, func() (all rowsByQueue, err error) {
		err = s.db.Read(ctx, func(q *sqldb.Tx) { all = readBrokerRows(q, s.broker.Name()) })
		return all, history.InDatabase(err)
	})
	own, former = s.pickRows(func(queue string) []offsets.Position { return slices.Clone(all[queue]) })

	return own, former, err
}

// readRows returns the queue's rows, and the rows that the consumer had for this topic under former names.
func (s *subscription) readRows(q *sqldb.Tx) (own, former []offsets.Position) {
	return s.pickRows(func(queue string) []offsets.Position { return offsets.OfQueue(q, s.broker.Name(), queue) })
}

func (s *subscription) pickRows(ofQueue func(string) []offsets.Position) (own, former []offsets.Position) {
	for _, name := range s.consumer.FormerNames {
		if topic, _ := topicOf(name); topic == s.topic && name != s.queue {
			former = append(former, ofQueue(name)...)
		}
	}

	return ofQueue(s.queue), former
}
