package txn

import (
	"sync"
	"sync/atomic"
)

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
