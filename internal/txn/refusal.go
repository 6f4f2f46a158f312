package txn

import (
	"sync"
	"sync/atomic"
)

// remembered bounds memory: a refusal is kept until at least this many other goroutines had one.
const remembered = 1 << 14

// refusals has the number of each goroutine's last statement that a strict pool refused.
var refusals struct {
	count atomic.Uint64

	mu            sync.Mutex
	recent, older map[string]uint64
}

// NoteRefusal records that a strict pool refused a statement of the caller.
func NoteRefusal() {
	id := goroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()

	if refusals.recent == nil || len(refusals.recent) >= remembered {
		refusals.older, refusals.recent = refusals.recent, map[string]uint64{}
	}
	refusals.recent[id] = refusals.count.Add(1)
}

// RefusalMark returns the present moment, for RefusedSince.
func RefusalMark() uint64 { return refusals.count.Load() }

// RefusedSince reports whether the caller had a refusal after mark. It is one atomic load if no one had one.
func RefusedSince(mark uint64) bool {
	if RefusalMark() == mark {
		return false
	}

	id := goroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()
	return max(refusals.recent[id], refusals.older[id]) > mark
}

// Runners knows which goroutines run the handler of a transaction. It costs a stack trace for each.
type Runners struct {
	count atomic.Int64
	txs   sync.Map // by goroutine
}

// Enter notes that the caller runs the handler of tx, until leave.
func (r *Runners) Enter(tx *Tx) (leave func()) {
	id := goroutineID()
	r.txs.Store(id, tx)
	r.count.Add(1)

	return func() {
		r.txs.Delete(id)
		r.count.Add(-1)
	}
}

// Own returns the transaction whose handler the caller runs, or nil.
func (r *Runners) Own() *Tx {
	if r.count.Load() == 0 {
		return nil
	}

	found, _ := r.txs.Load(goroutineID())
	tx, _ := found.(*Tx)
	return tx
}
