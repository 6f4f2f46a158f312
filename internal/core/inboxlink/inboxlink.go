// Package inboxlink shows Sekali's own packages the parts of an inbox, without adding public names to it. Released
// functions, such as middleware.NewIdempotent, take an *inbox.Inbox and have no room for further arguments.
package inboxlink

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Parts are set when the inbox is opened, and never change.
type Parts struct {
	Store driver.Store
	// History records the counts, errors and stalls of this process, and reads them for all processes.
	History *history.Recorder
	// Commits is a sample of committed claims, with which a service notices lost commits.
	Commits *txn.Commits
	// Crashes stores the marks of running messages. It is nil if the store cannot count crashes.
	Crashes crashes.Store
	// Isolation names the isolation level that repositories get, for the log.
	Isolation string
	// PauseTakes is how long a handler can still commit after its consumer was paused.
	PauseTakes time.Duration
	// Registry reads the registry for registrations.
	Registry *Listing
	// SkipPurge tells Hooks.Purged that a consumer needs no purge, because a recent purge was complete.
	SkipPurge func(ctx context.Context, c driver.Consumer, cutoff time.Time)

	// The last parts belong to one inbox. The inboxes of calls share all other parts with their parent.

	Probe         Prober
	AwaitDatabase DatabaseWaiter
	// Heartbeat writes the history and the rows of this process now, so that operators need not wait for their timers.
	Heartbeat func()
	// EndEarlyClaims rolls back the transactions that were begun for messages that have not started.
	EndEarlyClaims func()
}

// A Prober returns an error if an operator has paused a consumer, or its database is unavailable. It may rely on a
// recent read of the consumer's row. With write, it also finds a database that is read-only or full.
type Prober func(ctx context.Context, consumer string, write bool) error

// A DatabaseWaiter returns nil as soon as the database accepts a write, and an error if it has accepted none for at least
// patience. A pool that is only busy is no outage.
type DatabaseWaiter func(ctx context.Context, consumer string, patience time.Duration) error

// ReturnConnections gives the pool the connections that wait for a further message, so that closing the pool closes them.
func (p *Parts) ReturnConnections() {
	p.EndEarlyClaims()
	if keeper, ok := p.Store.(sqldb.ConnectionKeeper); ok {
		keeper.ReturnConnections()
	}
}

// Owner is the target of an inbox's private link.
type Owner interface{ Parts() *Parts }

// Of returns the parts of an *inbox.Inbox.
func Of[T Owner](box private.Linked[T]) *Parts { return private.Of(box).Parts() }
