package inbox

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/contention"
)

// traffic has what is known about the transactions that run side by side.
type traffic struct {
	consumers sync.Map // *flow by name; InTx has the empty name
	watch     contention.Watch
	rules     atomic.Pointer[join.Rules] // of the store; set before watch gets a run
	strays    atomic.Int64               // how many writes outside of runs watch has got
}

// flow is the traffic of one consumer.
type flow struct {
	gate contention.Gate

	declared atomic.Int64 // see SetConcurrency; 0 if it is not known
	overlaps atomic.Bool  // declared, or else seen
	running  atomic.Int64
}

func (t *traffic) of(consumer string) *flow {
	f, ok := t.consumers.Load(consumer)
	if !ok {
		f, _ = t.consumers.LoadOrStore(consumer, new(flow))
	}
	return f.(*flow) //nolint:forcetypeassert // nothing else is stored
}

// SetConcurrency says how many messages of a consumer this process handles at once. inLanes says that messages about
// the same rows still run one after the other. Packages service and router call it. Call it for a loop or a Watermill
// router of your own, before the first message. Of several calls for one consumer, the highest n counts.
//
// With 1, the consumer's transactions never overlap. With more, a handler that can lose updates is reported at its first
// message. Without a call, it is reported only after two messages have overlapped.
func (b *Inbox) SetConcurrency(consumer string, n int, inLanes bool) {
	f := b.traffic.of(consumer)
	if int64(n) > f.declared.Load() {
		f.declared.Store(int64(n))
		f.overlaps.Store(n > 1 && !inLanes)
		f.gate.Single(n == 1)
	}
}

// transaction is transact, once the consumer's gate has room.
func (r *run) transaction(fn func(ctx context.Context) error) (out Outcome, err error) {
	f, result := r.inbox.traffic.of(r.claim.Consumer), contention.Neutral
	if r.claim.Consumer != "" { // InTx is not repeated, and may run inside of a call's handler
		key := r.claim.Key
		if err := f.gate.Enter(r.caller, key); err != nil {
			return r.notBegun(err)
		}
		defer func() { f.gate.Leave(key, result) }()
	}

	out, err = r.transact(func(ctx context.Context) error {
		defer f.running.Add(-1)
		if f.running.Add(1) > 1 && f.declared.Load() == 0 {
			f.overlaps.Store(true)
		}
		return fn(ctx)
	})

	switch {
	case ClassOf(err) == driver.Transient && sqldb.IsConflict(err):
		result = contention.Conflicted
		r.warnIfRaised()
	case err == nil && out != Duplicate && r.committed:
		result = contention.Committed
		r.inbox.observe(r.caller, r.joined, contention.Setting{
			Consumer: r.claim.Consumer, Handler: r.tx.Handler, Ordered: r.tx.Ordered, Isolated: r.joined.Isolated(),
			Overlaps: r.request || f.overlaps.Load(),
		})
	}
	return out, err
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
