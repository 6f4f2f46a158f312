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
	id := GoroutineID()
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

	id := GoroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()
	return max(refusals.recent[id], refusals.older[id]) > mark
}

// requests knows which goroutines run the handler of an HTTP request. It costs a stack trace for each.
var requests struct {
	count atomic.Int64
	txs   sync.Map // by goroutine
}

// EnterRequest notes that the caller runs the handler of a request in tx, until leave.
func EnterRequest(tx *Tx) (leave func()) {
	id := GoroutineID()
	outer, nested := requests.txs.Swap(id, tx)
	requests.count.Add(1)

	return func() {
		if nested {
			requests.txs.Store(id, outer)
		} else {
			requests.txs.Delete(id)
		}
		requests.count.Add(-1)
	}
}

// OwnRequest returns the innermost transaction of the request whose handler the caller runs, or nil.
func OwnRequest() *Tx {
	if requests.count.Load() == 0 {
		return nil
	}

	found, _ := requests.txs.Load(GoroutineID())
	tx, _ := found.(*Tx)
	return tx
}
