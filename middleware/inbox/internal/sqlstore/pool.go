package sqlstore

import (
	"database/sql"
	"log/slog"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/once"
)

// The pool is too small if it closes churnLimit idle connections during churnWindow transactions.
const (
	churnWindow = 500
	churnLimit  = 100
)

// churn warns once about a pool that keeps too few idle connections for its load. database/sql does not say how many it
// keeps, but it counts those that it closes.
type churn struct {
	log *slog.Logger // nil if the pool is not watched

	mu     sync.Mutex
	begun  int
	closed int64 // when the window began
	warned once.Set[string]
}

// WatchPool makes the store warn if many of its transactions need a new connection. Call it before the first one.
func (s *Store) WatchPool(log *slog.Logger) { s.churn.log = log }

// observe takes the pool's statistics before a transaction.
func (c *churn) observe(stats sql.DBStats) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.begun%churnWindow == 0 {
		c.closed = stats.MaxIdleClosed
	}
	c.begun++

	churns := c.begun%churnWindow == 0 && stats.MaxIdleClosed-c.closed >= churnLimit
	if churns && c.log != nil && c.warned.First("churn") {
		c.log.Warn("the pool keeps too few idle connections, so many messages need a new one: "+
			"call SetMaxIdleConns with the number of messages and requests that are handled at once, "+
			"on a *sql.DB that you give to the store's function Database",
			"transactions", churnWindow, "closed", stats.MaxIdleClosed-c.closed)
	}
}
