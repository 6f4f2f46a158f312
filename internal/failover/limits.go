package failover

import (
	"context"
	"fmt"
	"time"
)

const (
	// Answer limits a request that waits for no lock, such as BEGIN.
	Answer = 5 * time.Second
	// Work limits a transaction that a service runs by itself, outside a claim.
	Work = time.Minute
	// longest limits all other transactions. Those of operators can read or move millions of rows.
	longest = time.Hour
	// Unlimited is for a transaction that grows with a table and cannot be split. Only its context ends it.
	Unlimited = 365 * 24 * time.Hour
	// grace lets a driver cancel its statement in an orderly way before the socket is closed.
	grace = time.Second
	// acquireTries add up to 155 s.
	acquireTries = 5
)

type limitKey struct{}

// WithLimit limits each transaction that Begin starts with the context, from the time when it has a connection.
func WithLimit(ctx context.Context, limit time.Duration) context.Context {
	return context.WithValue(ctx, limitKey{}, limit)
}

// Limit returns the limit for each transaction of ctx.
func Limit(ctx context.Context) time.Duration {
	if limit, ok := ctx.Value(limitKey{}).(time.Duration); ok {
		return limit
	}
	return longest
}

// Acquire takes a connection with get. A pool may ping an idle connection to a frozen server, so after a while it
// calls dropIdle and starts again. Each try gets twice the time: the pool may be busy, or the driver trying its hosts.
func Acquire[C any](ctx context.Context, get func(context.Context) (C, error), dropIdle func()) (conn C, err error) {
	for try := range acquireTries {
		end := time.Now().Add(Answer << try)
		limited, cancel := context.WithDeadline(ctx, end)
		conn, err = get(limited)
		cancel()
		if err == nil || ctx.Err() != nil || time.Now().Before(end) {
			return conn, err
		}

		dropIdle()
	}
	return conn, fmt.Errorf("the pool has no free connection, or %w", ErrSilent)
}

// PostgresReadOnly makes a transaction obey default_transaction_read_only, which fences a former primary. lib/pq
// overrides it with BEGIN READ WRITE.
const PostgresReadOnly = "SELECT set_config('transaction_read_only', 'on', true) " +
	"WHERE current_setting('default_transaction_read_only') = 'on'"

// PostgresWrite is PostgresReadOnly, and also makes the server end the transaction if its client is silent for idle.
// A shorter limit of the session stays.
func PostgresWrite(idle time.Duration) string {
	return fmt.Sprintf("%s UNION ALL SELECT set_config('%[2]s', '%[3]d', true) "+
		"WHERE current_setting('%[2]s')::interval NOT BETWEEN '1ms' AND '%[3]dms'",
		PostgresReadOnly, "idle_in_transaction_session_timeout", idle.Milliseconds())
}
