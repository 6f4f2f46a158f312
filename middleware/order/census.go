package order

import (
	"context"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// censusEvery is how often a process looks for messages that only other processes have held. Those sweep for them,
// too, unless they have ended.
const censusEvery = time.Second

// census says which consumers have held messages. All consumers of a Store share it, so idle ones cost no queries.
type census struct {
	mu        sync.Mutex
	at, until time.Time
	holding   map[string]bool
	err       error
	check     sqldb.IdleCheck
}

// mayHold reports whether the consumer needs a sweep. After an error it does, and the sweep reports the cause. Only
// a database that does not answer is an error here.
func (c *consumer) mayHold(ctx context.Context) (bool, error) {
	s := c.census
	s.mu.Lock()
	defer s.mu.Unlock()

	if now := time.Now(); !now.Before(s.until) {
		s.at, s.holding, s.err = now, make(map[string]bool), nil
		none, err := s.check.Confirms(ctx, c.db, "NOT EXISTS (SELECT 1 FROM "+c.held+")")
		if err != nil {
			return false, err
		}
		if !none {
			s.err = c.db.Poll(ctx, func(q *sqldb.Tx) {
				q.Each(func(scan func(...any)) {
					var name string
					scan(&name)
					s.holding[name] = true
				}, "SELECT "+q.Text("consumer")+" FROM "+c.held+" GROUP BY consumer")
			})
		}
		s.at = now.Add(s.check.Rest(censusEvery) - censusEvery) // earlier, if another poller has asked
		s.until = s.at.Add(min(max(censusEvery, 50*time.Since(now)), sweepLease))
	}

	return s.err != nil || s.holding[c.Consumer] || c.lastHeld.Load() >= s.at.UnixNano(), nil
}
