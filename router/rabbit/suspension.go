package rabbit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// A consumer that can process nothing is suspended: it has no subscription on the broker, so its messages keep their
// places, and no restart or consumer timeout counts towards their delivery limit. An inbound.Probe says when that ends.
// The watcher of a session decides when it begins.

// The waits between two probes of a suspended consumer.
const (
	resumeFirst = 200 * time.Millisecond
	resumeLimit = 2 * time.Second
)

// suspension is what a subscription knows to decide whether it should be on its queue. It is safe for concurrent use.
type suspension struct {
	consumer   atomic.Pointer[inbound.Consumer] // never nil, but it may be zero
	probeTable inbound.Probe                    // of the first consumer; may be nil
	leftAt     atomic.Pointer[time.Time]        // when it last left its queue for an outage; nil if it never has
}

// probe returns the check that must pass before the subscription consumes, or nil. With a table, that includes
// its taking rows: otherwise each restart would return messages that have no way out.
func (s *suspension) probe() inbound.Probe {
	probe := s.consumer.Load().Probe
	if probe == nil || s.probeTable == nil {
		return probe
	}

	return func(ctx context.Context) error {
		if err := probe(ctx); err != nil {
			return err
		}

		return s.probeTable(ctx)
	}
}

// noteLeave records that the subscription leaves its queue for an outage.
func (s *suspension) noteLeave() { s.leftAt.Store(new(time.Now())) }

// leftWithin reports whether the latest noteLeave is more recent than d.
func (s *suspension) leftWithin(d time.Duration) bool {
	leftAt := s.leftAt.Load()
	return leftAt != nil && time.Since(*leftAt) < d
}

// mustSuspend reports whether a probe fails, and the queue can do without its consumer. probe may be nil.
func (l *link) mustSuspend(ctx context.Context, queue string, probe inbound.Probe) bool {
	if probe == nil || probe(ctx) == nil || ctx.Err() != nil {
		return false
	}

	declared, err := l.readDeclaration(ctx, queue)
	return err == nil && declared.mayLast()
}

// staySuspended returns when probe passes or ctx ends. Meanwhile it keeps the queue from expiring, and gives the
// result of each look for the queue to found.
func (l *link) staySuspended(ctx context.Context, queue string, probe inbound.Probe, found func(error)) {
	l.owner.config.Logger.InfoContext(ctx, "not consuming until the pause or the database outage ends: "+
		"messages stay in the queue, unless their TTL ends", "queue", queue)

	l.visits.join()
	defer l.visits.leave()

	var looking sync.WaitGroup
	defer looking.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	looking.Go(func() {
		guard := expiryGuard{link: l, queue: queue}
		for backoff.Sleep(ctx, probeEvery) == nil {
			if state, err := l.declared(ctx, queue); ctx.Err() == nil {
				found(err)
				guard.afterLook(ctx, state, err)
			}
		}
	})

	waits := backoff.New(resumeFirst, resumeLimit)
	for backoff.Sleep(ctx, waits.Next()) == nil {
		if probe(ctx) == nil {
			return
		}
	}
}

// WaitsFor implements inbound.Keeper. The session's watcher decides what follows.
func (it *item) WaitsFor(consumer inbound.Consumer) {
	it.subscription.suspension.consumer.Store(&consumer)
}

// The causes of session.wanted. After errSuspended, the channel is closed when its handlers have ended, and after
// errAbandoned at once.
var (
	errSuspended = errors.New("the subscription is suspended")
	errAbandoned = fmt.Errorf("%w", errSuspended)
)

func (ses *session) suspended() bool { return errors.Is(context.Cause(ses.wanted), errSuspended) }

// endSuspended closes the channel of a suspended session, which returns its deliveries to their places.
func (s *subscription) endSuspended(ses *session) {
	if !errors.Is(context.Cause(ses.wanted), errAbandoned) {
		s.endInOrder(ses)
		return
	}

	// As after a lost connection, running handlers keep their workers, and their answers do nothing.
	s.sessions.Go(func() {
		ses.hold() // an answer that crossed the close would make the broker close the connection
		_ = ses.ch.Close()
		ses.release(&s.owner.stats.late)
		ses.end()
	})
}

func (s *subscription) mustSuspend(ctx context.Context) bool {
	return s.owner.conn.consume.mustSuspend(ctx, s.queue, s.suspension.probe())
}

// staySuspended keeps Ready current, and declares a deleted queue again, as a consuming subscription does.
func (s *subscription) staySuspended() {
	s.alive.Note(nil)
	s.owner.conn.consume.staySuspended(s.stopping, s.queue, s.suspension.probe(), func(err error) {
		if errors.Is(err, ErrNoQueue) {
			s.log.Error("the queue was deleted or has expired: find lost messages with sekali reconcile")
			err = s.owner.SubscribeInitialize(s.topic)
		}
		s.alive.Note(err)
	})
}
