package sqldb

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"weak"
)

// Slots keeps claims from taking the last connection of a pool. Handlers that also read through the pool would
// otherwise wait for each other until their deadline. The zero value is ready.
type Slots struct {
	mu    sync.Mutex
	taken chan struct{}
}

// SlotSharer is a store whose connections other stores may use, too.
type SlotSharer interface {
	Slots() *Slots
}

// PoolGauge is a store whose requests may have to wait for other transactions of this process.
type PoolGauge interface {
	// PoolIsFull reports whether a request that began now could have to wait for them.
	PoolIsFull() bool
}

// Aborter is a store whose pool, when it is closed, waits for the connections that are in use, as pgxpool does. On a silent
// server, a transaction would then keep its process from ending until its Deadline.
type Aborter interface {
	// AbortTransactions closes the sockets of the open transactions, so that their statements fail at once.
	AbortTransactions()
}

// ConnectionKeeper is a store that keeps connections of its pool between messages.
type ConnectionKeeper interface {
	// ReturnConnections waits until the pool has them back. On a frozen server that takes ReplyTimeout.
	ReturnConnections()
}

var pools sync.Map // by weak pointer

// SlotsOf returns the same Slots for as long as connections lives.
func SlotsOf[T any](connections *T) *Slots { return AttachedTo[Slots](&pools, connections) }

// AttachedTo returns the value that all has for owner, for as long as owner lives. The value must not refer to owner.
func AttachedTo[V, T any](all *sync.Map, owner *T) *V {
	if owner == nil {
		return new(V)
	}

	key := weak.Make(owner)
	found, known := all.Load(key)
	if !known {
		found, known = all.LoadOrStore(key, new(V))
	}
	if !known {
		runtime.AddCleanup(owner, func(key weak.Pointer[T]) { all.Delete(key) }, key)
	}

	v, _ := found.(*V)
	return v
}

// Slot is the right to one connection. The zero value holds nothing.
type Slot struct{ taken chan struct{} }

// Take waits for one of size-1 slots. A pool without a limit, or of one connection, has none to keep free.
func (p *Slots) Take(ctx context.Context, size int) (Slot, error) {
	if size < 2 {
		return Slot{}, nil
	}

	taken := p.channelFor(size)
	select {
	case taken <- struct{}{}:
		return Slot{taken}, nil
	case <-ctx.Done():
		return Slot{}, fmt.Errorf("wait for a connection (claims may use %d of %d): %w", size-1, size, ctx.Err())
	}
}

// TakeIfFree is Take for a second transaction of a caller that has one open. It does not wait.
func (p *Slots) TakeIfFree(size int) (_ Slot, ok bool) {
	if size < 2 {
		return Slot{}, size == 0
	}

	taken := p.channelFor(size)
	select {
	case taken <- struct{}{}:
		return Slot{taken}, true
	default:
		return Slot{}, false
	}
}

func (p *Slots) channelFor(size int) chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()

	if cap(p.taken) != size-1 { // a *sql.DB can be resized
		p.taken = make(chan struct{}, size-1)
	}
	return p.taken
}

// Release frees the slot. Call it once.
func (s Slot) Release() {
	if s.taken != nil {
		<-s.taken
	}
}
