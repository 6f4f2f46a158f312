package tablequeue

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// pollEvery is how often an idle process asks for due rows, with one statement for all its queues.
	pollEvery = time.Second
	// pollAfterWork follows a poll that has found due rows. It shifts this process's polls against those of the others.
	// Otherwise the same process could be first each time, also for a message that waits for another release.
	pollAfterWork = pollEvery * 2 / 3
)

// poller is the work that all readers of a Broker share. A reader that wakes takes a connection, so the poller wakes
// only the readers that have work.
type poller struct {
	starting sqldb.Mutex // one first look at a time

	// Broker.mu guards these two.
	readers int
	stop    func() // ends the polling goroutine, and waits for it
}

// firstLook wakes a new reader if rows are due already.
func (p *poller) firstLook(ctx context.Context, u *queue) {
	p.starting.Lock()
	defer p.starting.Unlock()

	if !u.HasNoneDue(ctx) {
		u.signal()
	}
}

// watch includes a queue in the polls until unwatch is called. One goroutine polls as long as any queue has a reader.
func (b *Broker) watch(u *queue) (unwatch func()) {
	b.mu.Lock()
	defer b.mu.Unlock()

	u.readers++
	b.poller.readers++
	if b.poller.readers == 1 {
		b.poller.stop = b.startPolling()
	}

	return func() {
		b.mu.Lock()
		u.readers--
		b.poller.readers--
		isLast := b.poller.readers == 0
		stop := b.poller.stop
		b.mu.Unlock()

		if isLast {
			stop()
		}
	}
}

func (b *Broker) startPolling() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)

		ticker := time.NewTicker(pollEvery)
		defer ticker.Stop()

		var pace pollPace
		for {
			select {
			case <-ticker.C:
				if b.poll(ctx, &pace) {
					ticker.Reset(pollAfterWork)
				} else {
					ticker.Reset(pace.check.Rest(pollEvery))
				}
			case <-ctx.Done():
				return
			}
		}
	}()

	return func() {
		cancel()
		<-ended
	}
}

// pollPace is what the polling goroutine remembers between two polls.
type pollPace struct {
	probeAt time.Time
	budget  backoff.Budget // for the polls that find nothing due
	check   sqldb.IdleCheck
}

// poll wakes the readers of the queues that have due rows, and reports whether there are any.
func (b *Broker) poll(ctx context.Context, p *pollPace) (anyDue bool) {
	watched := b.watched()
	if len(watched) == 0 || !p.budget.Allows() {
		return false
	}

	now := time.Now()
	probes := now.After(p.probeAt)
	if probes {
		p.probeAt = now.Add(probeEvery - pollEvery/2)
	}

	all := make([]queued.Queue, len(watched))
	for i, u := range watched {
		all[i] = u.Queue
	}
	work, err := queued.FindWork(ctx, b.db, &p.check, all, probes)
	if err != nil {
		if ctx.Err() == nil {
			b.fail(watched[0], err) // always the same queue, so that an outage is logged once
		}
		return false
	}

	anyDue = slices.ContainsFunc(work, func(w queued.Work) bool { return w.Due })
	if !anyDue {
		p.budget.Spend(now)
	}

	for i, u := range watched {
		switch {
		case work[i].Blocked:
			notify(u.probe) // its reader looks for due rows, too
		case work[i].Due:
			u.signal()
		}
	}

	return anyDue
}

// watched returns the queues that have readers, sorted by name.
func (b *Broker) watched() (queues []*queue) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(b.queues)) {
		if u := b.queues[name]; u.readers > 0 {
			queues = append(queues, u)
		}
	}

	return queues
}
