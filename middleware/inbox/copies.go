package inbox

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// copies lets one copy of a message at a time use the database. The others wait in
// memory: fifty waiting copies would otherwise take all connections of the pool.
type copies struct {
	mu   sync.Mutex
	m    map[copyID]*turn
	free []*turn // to be used again, because each message needs one
}

type copyID struct{ consumer, key string }

type turn struct {
	running chan struct{} // capacity 1
	users   int           // running or waiting; guarded by copies.mu

	// committed: a copy has found the claim, so those that wait will not run their handlers.
	committed atomic.Bool

	// split is a claim that may have been committed without its writes, see split.go.
	// The turn stays in the map until that is settled. Only the running copy uses it.
	split *driver.Record
}

// enter waits until no other copy runs. It returns ErrBusy after wait, or after waitCommitted if the claim is known
// to be committed, or the cause of ctx if that ends first. The caller must call leave.
func (c *copies) enter(ctx context.Context, claim Claim, wait, waitCommitted time.Duration) (*turn, error) {
	id := copyID{claim.Consumer, claim.Key}
	c.mu.Lock()
	if c.m == nil {
		c.m = make(map[copyID]*turn)
	}
	t := c.m[id]
	if t == nil {
		if n := len(c.free); n > 0 {
			t, c.free = c.free[n-1], c.free[:n-1]
		} else {
			t = &turn{running: make(chan struct{}, 1)}
		}
		c.m[id] = t
	}
	t.users++
	c.mu.Unlock()
	select {
	case t.running <- struct{}{}:
		return t, nil
	default:
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	for {
		err := driver.ErrBusy
		select {
		case t.running <- struct{}{}:
			return t, nil
		case <-timer.C:
			if wait < waitCommitted && t.committed.Load() {
				timer.Reset(waitCommitted - wait)
				wait = waitCommitted
				continue
			}
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
		c.drop(id, t)
		return nil, err
	}
}

// leave lets the next copy run.
func (c *copies) leave(claim Claim, t *turn) {
	<-t.running
	c.drop(copyID{claim.Consumer, claim.Key}, t)
}

func (c *copies) drop(id copyID, t *turn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t.users--
	if t.users == 0 && t.split == nil {
		delete(c.m, id)
		t.committed.Store(false)
		c.free = append(c.free, t)
	}
}
