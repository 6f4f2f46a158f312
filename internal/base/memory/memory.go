// Package memory limits the bytes of the large message bodies that a process holds at one time.
//
// A prefetch or a concurrency counts messages, not bytes, so a number that suits small messages exhausts the memory with
// large ones. Therefore each source of messages has an Account, and all accounts of the process share one Limit. A body
// that does not fit waits until another one has been released: in its table, or in a Spool if a broker has sent it.
//
// An empty account can always take one body, of any size. So no source waits for another, and no body is too large.
package memory

import (
	"context"
	"sync"
)

const (
	// Limit is the sum for all accounts. Handlers, drivers and the garbage collector need over ten times as much.
	Limit = 24 << 20
	// Small is the size up to which a body is not counted, and never waits. The limits on messages bound those bodies.
	Small = 128 << 10
)

// process is the state that all accounts share. Its mutex also guards each Account.
var process struct {
	sync.Mutex

	held     int
	released chan struct{} // closed at the next release; nil while no one waits for one
}

// Account counts the bodies of one source. Its zero value is empty, and it is safe for concurrent use.
type Account struct{ held int }

// TryTake counts a body if it fits, and reports whether it does.
func (a *Account) TryTake(size int) bool { return a.takeWithin(Limit, size) }

// Take counts a body as soon as it fits. If ctx ends first, it counts nothing, and returns false.
func (a *Account) Take(ctx context.Context, size int) bool {
	if a.TryTake(size) {
		return true
	}

	for {
		released := nextRelease() // it comes before the try, so no release is missed
		if a.TryTake(size) {
			return true
		}

		select {
		case <-released:
		case <-ctx.Done():
			return false
		}
	}
}

func nextRelease() <-chan struct{} {
	process.Lock()
	defer process.Unlock()

	if process.released == nil {
		process.released = make(chan struct{})
	}

	return process.released
}

func (a *Account) takeWithin(limit, size int) bool {
	if size <= Small {
		return true
	}

	process.Lock()
	defer process.Unlock()

	if a.held > 0 && process.held+size > limit {
		return false
	}
	a.held += size
	process.held += size

	return true
}

// Release stops counting one body.
func (a *Account) Release(size int) {
	if size <= Small {
		return
	}

	process.Lock()
	defer process.Unlock()

	a.held -= size
	process.held -= size
	if process.released != nil {
		close(process.released)
		process.released = nil
	}
}
