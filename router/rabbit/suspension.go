package rabbit

import (
	"context"
	"errors"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A consumer that can process nothing is suspended: it has no subscription on the broker, so its messages keep their
// places, and no restart or consumer timeout counts towards their delivery limit. A letter.Probe says when that ends.

// The waits between two probes of a suspended consumer.
const (
	resumeFirst = 200 * time.Millisecond
	resumeLimit = 2 * time.Second
)

// pauseCheck is how often a session looks whether its consumer is paused.
const pauseCheck = time.Second

// mustSuspend reports whether a probe fails, and the queue can do without its consumer. probe may be nil.
func (l *link) mustSuspend(ctx context.Context, queue string, probe letter.Probe) bool {
	if probe == nil || probe(ctx) == nil || ctx.Err() != nil {
		return false
	}

	declared, err := l.readDeclaration(ctx, queue)
	return err == nil && declared.mayLast()
}

// staySuspended returns when probe passes or ctx ends. Meanwhile it looks for the queue, which also keeps a classic
// queue from expiring, and gives each result to found.
func (l *link) staySuspended(ctx context.Context, queue string, probe letter.Probe, found func(error)) {
	l.owner.config.Logger.InfoContext(ctx, "not consuming until the pause or the database outage ends: "+
		"messages stay in the queue, unless a TTL or expires policy deletes them", "queue", queue)

	var looking sync.WaitGroup
	defer looking.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	looking.Go(func() {
		for backoff.Sleep(ctx, probeEvery) == nil {
			if _, err := l.declared(ctx, queue); ctx.Err() == nil {
				found(err)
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

// WaitsFor implements letter.Keeper. One waiting delivery of a session at a time has a timer.
func (it *item) WaitsFor(consumer letter.Consumer) {
	s := it.subscription
	ses := it.session
	if consumer.Probe != nil {
		s.consumer.Store(&consumer)
	}
	if ses.timed.Swap(true) {
		return
	}

	wait := letter.SuspendAfter
	go func() {
		defer ses.timed.Store(false)
		if backoff.Sleep(&it.ctx, wait) == nil && s.mustSuspend(ses.until) {
			ses.suspend(errSuspended)
		}
	}()
}

// watchForOperator ends a session during an operator's pause. That operator may count, purge or replace the queue, and
// none of that reaches prefetched messages. It asks the consumer, because the deliveries need not notice the pause: they
// may wait for a worker that a retry from the database occupies.
func (s *subscription) watchForOperator(ses *session) {
	for backoff.Sleep(ses.until, pauseCheck) == nil {
		consumer := s.consumer.Load()
		paused := consumer.Pause != nil && errors.Is(consumer.Pause(), inbox.ErrPaused)
		if paused && s.leaveForOperator(ses, consumer.Probe) {
			return
		}
	}
}

// leaveForOperator suspends a session during an operator's pause, unless that could cost its queue, messages or their
// order. decided is false if the pause has ended, or the broker has not answered.
func (s *subscription) leaveForOperator(ses *session, probe letter.Probe) (decided bool) {
	if !errors.Is(probe(ses.until), inbox.ErrPaused) {
		return false
	}
	declared, err := s.owner.conn.consume.readDeclaration(ses.until, s.queue)
	if err != nil {
		return false
	}

	// A quorum queue puts a returned message behind those that were returned before it. That keeps the order only if
	// this consumer has all of them, which it has not while they run alone.
	wouldReorder := s.ordered && ses.prefetch.Load() < int64(s.owner.config.Prefetch)

	if declared.returnsAreHarmless() && !wouldReorder {
		ses.suspend(errSuspended)
	} else {
		s.log.Warn("the paused consumer keeps its prefetched messages, because leaving this queue could lose or " +
			"reorder messages: stop the service before you purge or replace the queue")
	}
	return true
}

// errSuspended is the cause of session.wanted.
var errSuspended = errors.New("the subscription is suspended")

func (ses *session) suspended() bool { return errors.Is(context.Cause(ses.wanted), errSuspended) }

func (s *subscription) mustSuspend(ctx context.Context) bool {
	return s.owner.conn.consume.mustSuspend(ctx, s.queue, s.consumer.Load().Probe)
}

// staySuspended keeps Ready current, and declares a deleted queue again, as a consuming subscription does.
func (s *subscription) staySuspended() {
	s.alive.Note(nil)
	s.owner.conn.consume.staySuspended(s.stopping, s.queue, s.consumer.Load().Probe, func(err error) {
		if errors.Is(err, ErrNoQueue) {
			s.log.Error("the queue was deleted or has expired: find lost messages with sekali reconcile")
			err = s.owner.SubscribeInitialize(s.topic)
		}
		s.alive.Note(err)
	})
}

// WaitsFor implements letter.Keeper. The loop's consumer is the user's, so only the consumer timeout ends it. Before
// RabbitMQ 4.3, that closes the channel, see plain.Settle. Later versions cancel the consumer, and the wait is here.
func (p *plain) WaitsFor(consumer letter.Consumer) {
	p.waitsFor = consumer.Probe

	ch, _ := p.d.Acknowledger.(*amqp.Channel)
	if _, cancelled := p.cancelled.Load(consumerID{ch, p.d.ConsumerTag}); cancelled {
		p.awaitWorkable(consumer.Probe)
	}
}

// consumerID names a consumer of the user.
type consumerID struct {
	channel *amqp.Channel
	tag     string
}

// noteCancels records the consumers that the broker cancels, until their channel is closed.
func (l *loop) noteCancels(ch *amqp.Channel, tags <-chan string) {
	var noted []consumerID
	for tag := range tags {
		id := consumerID{ch, tag}
		l.cancelled.Store(id, nil)
		noted = append(noted, id)
	}

	for _, id := range noted {
		l.cancelled.Delete(id)
	}
}

// awaitWorkable keeps a loop that has no consumer from consuming while probe fails.
func (l *loop) awaitWorkable(probe letter.Probe) {
	link := l.letters.wire.conn.publish
	if link.mustSuspend(l.ctx, l.config.Queue, probe) {
		link.staySuspended(l.ctx, l.config.Queue, probe, func(error) {}) // the loop finds a missing queue itself
	}
}
