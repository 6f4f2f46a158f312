// Package slots keeps claims from taking the last connection of a pool. Handlers that also read through the pool
// would otherwise wait for each other until their deadline.
package slots

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"weak"
)

// Pool counts the claims on one pool of connections. The zero value is ready.
type Pool struct {
	mu    sync.Mutex
	taken chan struct{}
}

// Sharer is a store whose connections other stores may use, too.
type Sharer interface {
	Slots() *Pool
}

var pools sync.Map // by weak pointer

// Of returns the same Pool for as long as connections lives.
func Of[T any](connections *T) *Pool {
	key := weak.Make(connections)
	found, known := pools.LoadOrStore(key, new(Pool))
	if !known {
		runtime.AddCleanup(connections, func(key weak.Pointer[T]) { pools.Delete(key) }, key)
	}

	p, _ := found.(*Pool)
	return p
}

// Slot is the right to one connection. The zero value holds nothing.
type Slot struct{ taken chan struct{} }

// Take waits for one of size-1 slots. A pool without a limit, or of one connection, has none to keep free.
func (p *Pool) Take(ctx context.Context, size int) (Slot, error) {
	if size < 2 {
		return Slot{}, nil
	}

	p.mu.Lock()
	if cap(p.taken) != size-1 { // a *sql.DB can be resized
		p.taken = make(chan struct{}, size-1)
	}
	taken := p.taken
	p.mu.Unlock()

	select {
	case taken <- struct{}{}:
		return Slot{taken}, nil
	case <-ctx.Done():
		return Slot{}, fmt.Errorf("wait for a connection (claims may use %d of %d): %w", size-1, size, ctx.Err())
	}
}

// Release frees the slot. Call it once.
func (s Slot) Release() {
	if s.taken != nil {
		<-s.taken
	}
}
