package tablequeue

import (
	"context"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// pollEvery is how often an idle process asks for due rows, with one statement for all its queues.
	pollEvery = time.Second
	// repairEvery is how often a process looks for lanes whose front row someone has deleted with SQL.
	repairEvery = 5 * time.Minute
)

// poller is the work that all readers of a Broker share.
type poller struct {
	mu                        sync.Mutex
	pollAt, probeAt, repairAt time.Time
}

// watch includes a queue in the polls until stop is called.
func (b *Broker) watch(u *queue) (stop func()) {
	add := func(n int) {
		b.mu.Lock()
		defer b.mu.Unlock()
		u.readers += n
	}
	add(1)

	return func() { add(-1) }
}

// poll wakes the readers of the queues that have due rows, unless another reader has just done that.
func (b *Broker) poll(ctx context.Context) {
	p := &b.poller
	if !p.mu.TryLock() {
		return
	}
	defer p.mu.Unlock()

	now := time.Now()
	if now.Before(p.pollAt) {
		return
	}
	if p.pollAt = now.Add(pollEvery * 9 / 10); now.After(p.repairAt) {
		p.repairAt = now.Add(repairEvery)
		_ = b.db.Write(ctx, func(q *sqldb.Tx) error { queued.Repair(b.db, q); return nil }) // readers report an outage
	}

	var watched []*queue
	var all []queued.Queue
	b.mu.Lock()
	for _, u := range b.queues {
		if u.readers > 0 {
			watched, all = append(watched, u), append(all, u.Queue)
		}
	}
	b.mu.Unlock()

	idle := queued.NoneDue(all)
	probes := now.After(p.probeAt)
	if probes {
		p.probeAt = now.Add(probeEvery - pollEvery/2)
		idle += " AND " + queued.NoneBehind(all)
	}
	if b.db.Confirms(ctx, idle) {
		return
	}

	for _, u := range watched {
		if probes {
			notify(u.probe) // its reader looks for due rows, too
		} else {
			u.signal()
		}
	}
}
