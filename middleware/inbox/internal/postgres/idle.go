package postgres

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Idle is the idle_in_transaction_session_timeout of a pool's sessions. 0 means none.
type Idle time.Duration

// warnOfFrozenHost warns about a URL with which the driver cannot leave a frozen server.
func warnOfFrozenHost(ctx context.Context, conn *sqldb.Conn, log *slog.Logger) {
	if conn.StaysOnFirstHost() {
		log.WarnContext(ctx, "the database URL has several hosts, but the driver would wait for one that is frozen: "+
			"add connect_timeout=2 to the URL")
	}
}

// within returns a limit that only a frozen instance reaches: any other has ended its transaction with ctx. A shorter
// limit of the session stays.
func (i Idle) within(ctx context.Context) time.Duration {
	limit := math.MaxInt32 * time.Millisecond // the server's maximum
	if end, ok := ctx.Deadline(); ok {
		limit = min(limit-3*time.Second, time.Until(end)).Round(time.Second) + 2*time.Second
	}
	if i > 0 {
		return min(limit, time.Duration(i))
	}
	return limit
}

// Limits are the statements that are sent with a claim.
type Limits struct {
	// Locks limits the wait for a lock. Idle makes the server end the transaction if this instance freezes.
	Locks, Idle string

	wait, idle time.Duration
}

// lastLimits saves allocations: nearly all messages have the same.
var lastLimits atomic.Pointer[Limits]

// Limits returns those for the transaction of ctx.
func (i Idle) Limits(ctx context.Context, wait time.Duration) *Limits {
	limit, last := i.within(ctx), lastLimits.Load()
	if last == nil || last.idle != limit || last.wait != wait {
		last = &Limits{Locks: Limit(Locks, wait), Idle: Limit(idle, limit), wait: wait, idle: limit}
		lastLimits.Store(last)
	}
	return last
}

// LimitWithLocks is Limits in one statement, which returns a row.
func (i Idle) LimitWithLocks(ctx context.Context, wait time.Duration) string {
	return fmt.Sprintf("SELECT set_config('%s', '%d', true), set_config('%s', '%d', true)",
		Locks, max(1, wait.Milliseconds()), idle, max(1, i.within(ctx).Milliseconds()))
}
