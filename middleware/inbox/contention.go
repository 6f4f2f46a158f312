package inbox

import (
	"fmt"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/contention"
)

// flow limits the transactions of one consumer that run side by side.
type flow struct {
	gate     contention.Gate
	declared atomic.Int64 // see SetConcurrency; 0 if it is not known
	early    earlyPace
}

// SetConcurrency says how many messages of a consumer this process handles at once. With 1, the consumer's transactions
// never overlap, not even for the messages of a failed batch. Packages service and router call it. Of several calls for
// one consumer, the highest n counts.
func (b privateInbox) SetConcurrency(consumer string, n int) {
	f := &b.learnedOf(consumer).flow
	if int64(n) > f.declared.Load() {
		f.declared.Store(int64(n))
		f.gate.Single(n == 1)
	}
}

// enterGate waits until the consumer may have one more transaction. The gate narrows after deadlocks and serialization
// failures, and widens after commits. InTx has none: it is not repeated, and may run inside the handler of a call.
func (a *attempt) enterGate() (contention.Place, error) {
	if !a.plan.registered {
		return contention.Place{}, nil
	}

	return a.plan.flow.gate.Enter(a.caller, a.claim.Key)
}

// leaveGate tells the gate how the run has ended.
func (r *run) leaveGate(place contention.Place, out Outcome, err error) {
	f := &r.plan.flow
	result := contention.Neutral
	if r.plan.registered {
		defer func() { f.gate.Leave(place, result) }()
	}

	switch {
	case ClassOf(err) == driver.Transient && sqldb.IsConflict(err):
		result = contention.Conflicted
		r.warnIfRaised()
	case r.committed && out != Duplicate:
		result = contention.Committed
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
