package join

import (
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/core/txn"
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
	id := txn.GoroutineID()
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

	id := txn.GoroutineID()
	refusals.mu.Lock()
	defer refusals.mu.Unlock()
	return max(refusals.recent[id], refusals.older[id]) > mark
}
