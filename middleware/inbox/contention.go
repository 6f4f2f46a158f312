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
