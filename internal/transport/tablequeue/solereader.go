package tablequeue

// If a broker gives a whole queue to one instance, and that instance has one worker, the application expects one message at a
// time. But every instance runs the rows of the table, and RabbitMQ does not tell a consumer whether it is the active one. So
// the messages of such a queue run only in the instance that has a lease.
//
// A lease for each message would cost more than most handlers. So one lease covers a term, in which any number of messages
// may begin. A busy instance would then take the next term at once, and starve the others. So an instance that wants a term
// first takes a second lease, which makes it the next in line.
//
// A lock in the handler's transaction would not do: a call has no transaction, and the wait would cost a message its deadline.

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

const (
	// termTime is how long messages may begin in one term.
	termTime = time.Second
	// termPoll is how often an instance asks whether the term of another has ended.
	termPoll = 100 * time.Millisecond
	// inLineFor is how long an instance stays the next in line after it has last asked.
	inLineFor = 2 * time.Second
)

// runLease lets one instance at a time run the messages of a queue. Only the goroutine that has the merger's slot may call enter.
type runLease struct {
	broker          *Broker
	queue           *queue
	running, inLine queued.Turn
	holder          string
	keepers         *sync.WaitGroup // the goroutines of keep

	term *term // the latest one, or nil
}

// term is one tenure of the lease. It lasts for termTime, and then until no message runs.
type term struct {
	until time.Time
	idle  chan struct{} // has a token while no message runs
	ended chan struct{} // closed when the lease is released
}

func (s *subscriber) newRunLease(u *queue) *runLease {
	return &runLease{
		broker: s.broker, queue: u, running: u.Turn("(running)"), inLine: u.Turn("(next to run)"),
		holder: rand.Text(), keepers: &s.leaseKeepers,
	}
}

// enter waits until a message may run, and fails only if stopping ends first. The run lasts until leave is called, or until
// the message's context ends, as it does for an abandoned handler.
func (l *runLease) enter(stopping, ofMessage context.Context) (leave func(), err error) {
	if !l.joinTerm() {
		if err := l.beginTerm(stopping); err != nil {
			return nil, err
		}
	}

	idle := l.term.idle
	end := func() { idle <- struct{}{} }
	unwatch := context.AfterFunc(ofMessage, end)

	return func() {
		if unwatch() {
			end()
		}
	}, nil
}

// joinTerm reports whether a message may begin in the latest term. If not, it returns when that term has ended.
func (l *runLease) joinTerm() bool {
	if l.term == nil {
		return false
	}

	if time.Now().Before(l.term.until) {
		select {
		case <-l.term.idle:
			return true
		case <-l.term.ended:
		}
	}
	<-l.term.ended

	return false
}

// beginTerm waits for the lease. The new term has a running message.
func (l *runLease) beginTerm(stopping context.Context) error {
	defer l.set(l.inLine, 0)

	lasting, cancel := linger.Context(stopping, lastWrite) // an interrupted statement could take the lease unnoticed
	defer cancel()
	for {
		asked := time.Now()
		has, err := l.inLine.Take(lasting, l.holder, inLineFor)
		if has {
			has, err = l.running.Take(lasting, l.holder, queued.Lease)
		}
		if has {
			t := &term{until: asked.Add(termTime), idle: make(chan struct{}, 1), ended: make(chan struct{})}
			l.term = t
			l.keepers.Go(func() { l.keep(stopping, t) })
			return nil
		}

		wait := termPoll
		if err != nil && stopping.Err() == nil {
			l.broker.fail(l.queue, err)
			wait = pollEvery
		}
		if err := backoff.Sleep(stopping, wait); err != nil {
			return err
		}
	}
}

// keep renews the lease while the last message of a term runs, and then releases it.
func (l *runLease) keep(stopping context.Context, t *term) {
	defer close(t.ended)

	_ = backoff.Sleep(stopping, time.Until(t.until)) // a stop ends the term early
	for {
		select {
		case <-t.idle:
			l.set(l.running, 0)
			return
		case <-time.After(queued.Lease / 4):
			l.set(l.running, queued.Lease)
		}
	}
}

// set lets a lease end after d. If that fails, the lease runs out.
func (l *runLease) set(lease queued.Turn, d time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), lastWrite)
	defer cancel()
	_, _ = lease.Keep(ctx, l.holder, d)
}
