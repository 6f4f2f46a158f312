package sqldb

import (
	"context"
	"fmt"
	"time"
)

const (
	// ReplyTimeout limits a request that waits for no lock, such as BEGIN.
	ReplyTimeout = 5 * time.Second
	// ServiceTimeout limits a transaction that a service runs by itself, outside a claim.
	ServiceTimeout = time.Minute
	// DefaultTimeout limits all other transactions. Those of operators can read or move millions of rows.
	DefaultTimeout = time.Hour
	// NoTimeout is for a transaction that grows with a table and cannot be split. Only its context ends it.
	NoTimeout = 365 * 24 * time.Hour
	// grace lets a driver cancel its statement in an orderly way before the socket is closed.
	grace = time.Second
	// acquireTries add up to 155 s.
	acquireTries = 5
)

var errNoConnection = fmt.Errorf("the pool has no free connection, or %w", ErrUnresponsive)

// Acquire takes a connection with get. A pool may ping an idle connection to a frozen server, so after a while it
// calls dropIdle and starts again. Each try gets twice the time: the pool may be busy, or the driver trying its hosts.
func Acquire[C any](ctx context.Context, get func(context.Context) (C, error), dropIdle func()) (conn C, err error) {
	for try := range acquireTries {
		end := time.Now().Add(ReplyTimeout << try)
		limited, cancel := context.WithDeadline(ctx, end)
		conn, err = get(limited)
		cancel()
		if err == nil || ctx.Err() != nil || time.Now().Before(end) {
			return conn, err
		}

		dropIdle()
	}
	return conn, errNoConnection
}
