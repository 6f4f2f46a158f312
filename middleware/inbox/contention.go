package inbox

import (
	"fmt"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/contention"
)

// traffic has what is known about the transactions that run side by side.
type traffic struct {
	watch  contention.Watch
	rules  atomic.Pointer[join.Rules] // of the store; set before watch gets a run
	strays atomic.Int64               // how many writes outside of runs watch has got
}

// flow is the traffic of one consumer.
type flow struct {
	gate contention.Gate

	declared atomic.Int64 // see SetConcurrency; 0 if it is not known
	overlaps atomic.Bool  // declared, or else seen
	running  atomic.Int64
}

// handlerStarts notices that handlers overlap, unless their concurrency was declared.
func (f *flow) handlerStarts() {
	if f.running.Add(1) > 1 && f.declared.Load() == 0 {
		f.overlaps.Store(true)
	}
}

func (f *flow) handlerEnds() { f.running.Add(-1) }

// SetConcurrency says how many messages of a consumer this process handles at once. inLanes says that messages about
// the same rows still run one after the other. Packages service and router call it. Call it for a loop or a Watermill
// router of your own, before the first message. Of several calls for one consumer, the highest n counts.
//
// With 1, the consumer's transactions never overlap. With more, a handler that can lose updates is reported at its first
// message. Without a call, it is reported only after two messages have overlapped.
//
// Packages service and router log "neither Concurrency nor Isolation is set" at their start. A Concurrency for each handler
// also ends that warning, and so does any Isolation. Batches, calls and endpoints do not count for it. There is no such
// warning on SQLite or Redis, or if the pool's default is SERIALIZABLE.
//
// A run can lose updates if it writes, reads a table without a lock, and a transaction of the same service can change what
// it read meanwhile. Each handler, message type and route is reported once in each process, and again if a later run adds a
// table. A run is reported if it reads a column and writes it back with no lock on that table, even under another lock. It
// is also reported if it counts, searches or takes a maximum and then inserts, or if it updates or else inserts. A run is
// not reported if:
//
//   - it reads after FOR UPDATE, FOR SHARE, LOCK TABLE, an advisory lock or its own UPDATE of the table, even if that locked
//     no row;
//   - it writes only if a column that it sets is unchanged, as with a version;
//   - it reads only tables or columns that the service never writes;
//   - it reads a table whose writer uses nothing that this run writes, such as a price list;
//   - it is SERIALIZABLE, runs on SQLite, or has a level that you have declared. A declared REPEATABLE READ on MySQL and
//     MariaDB is still reported, because it allows lost updates.
//
// These transactions count as concurrent writers:
//
//   - A message of the same queue counts above a Concurrency of 1, unless the queue has an Order or OrderBy.
//   - Another queue, an endpoint, Once, InTx, and a write on the joining pool outside of runs always count. Seed data that
//     is written before the start does not.
//   - Another instance of the service counts, unless the queue has an Order. It is noticed within 20 s of its start.
func (b *Inbox) SetConcurrency(consumer string, n int, inLanes bool) {
	f := &b.learnedOf(consumer).flow
	if int64(n) > f.declared.Load() {
		f.declared.Store(int64(n))
		f.overlaps.Store(n > 1 && !inLanes)
		f.gate.Single(n == 1)
	}
}

// enterGate waits until the consumer may have one more transaction. The gate narrows after deadlocks and serialization
// failures, and widens after commits. InTx has none: it is not repeated, and may run inside the handler of a call.
func (r *run) enterGate() error {
	if !r.plan.registered {
		return nil
	}
	return r.plan.flow.gate.Enter(r.caller, r.claim.Key)
}

// leaveGate tells the gate how the run has ended. After a commit, it warns of statements that can lose updates.
func (r *run) leaveGate(out Outcome, err error) {
	f := &r.plan.flow
	result := contention.Neutral
	if r.plan.registered {
		defer func() { f.gate.Leave(r.claim.Key, result) }()
	}

	switch {
	case ClassOf(err) == driver.Transient && sqldb.IsConflict(err):
		result = contention.Conflicted
		r.warnIfRaised()
	case r.committed && out != Duplicate:
		result = contention.Committed
		r.inbox.observe(r.caller, r.joined, contention.Setting{
			Consumer: r.claim.Consumer, Handler: r.tx.Handler, Ordered: r.tx.Ordered, Isolated: r.joined.Isolated(),
			Overlaps: r.plan.alwaysOverlaps || f.overlaps.Load(),
		})
	}
}

// unlessConflict returns the deadlock or serialization failure of the transaction in place of an error that hides it.
// A handler that marks every error as permanent has not judged its message.
func (r *run) unlessConflict(err error) error {
	if _, later := RetryDelay(err); sqldb.IsConflict(err) && !isPermanent(err) && !later {
		return err
	}
	if failure := r.tx.Failure(); sqldb.IsConflict(failure) {
		return fmt.Errorf("%w (then the handler returned: %s)", failure, err.Error())
	}
	return err
}
