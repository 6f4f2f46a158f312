package rabbit

import (
	"math/rand/v2"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

func (s *subscription) requeue(it *item) {
	s.owner.stats.requeued.Add(1)
	wait := requeueAfter(&it.ctx.AMQP, s.receiver.nacks.Add(1), s.owner.config.RequeueDelay)
	go func() { // the worker is free for another message
		_ = backoff.Sleep(it.session.until, wait)
		spare := s.spareLetter
		if s.dropin != nil && !s.rejects(it) { // a service nacks only what it cannot run now
			spare = s.spare
		}
		s.settle(it, spare(it.session, &it.ctx.AMQP))
	}()
}

// acquiredCount is the header that counts all returns from RabbitMQ 4.3 on, where x-delivery-count leaves nacks out.
const acquiredCount = "x-acquired-count"

// returns reports how often a delivery was returned to its queue. Classic queues do not
// count that. A producer can set the header itself, so it counts for redeliveries only.
func returns(d *inbound.AMQP) (n int64, counted bool) {
	if !d.Redelivered {
		return 0, false
	}
	if n, ok := letter.Int(d.Headers["x-delivery-count"]); ok {
		return n, true
	}
	_, counted = d.Headers[acquiredCount] // it was only nacked
	return 0, counted
}

// requeueDelay is the default of SubscriberConfig.RequeueDelay.
const requeueDelay = 100 * time.Millisecond

// requeueAfter returns how long a nacked delivery waits before it goes back to its queue. A
// message that always fails would otherwise run in a hot loop, and reach the delivery limit
// of its queue in a moment. The wait doubles with each return. If the broker does not count
// them, the nacks since the last ack count.
func requeueAfter(d *inbound.AMQP, nacks int64, first time.Duration) time.Duration {
	n, counted := returns(d)
	if !counted && d.Redelivered {
		n = nacks
	}
	if all, ok := letter.Int(d.Headers[acquiredCount]); ok && d.Redelivered {
		n = max(n, all)
	}
	limit := 50 * first
	wait := limit
	if n = max(n, 0); first <= limit>>n {
		wait = first << n
	}
	return wait/2 + rand.N(wait/2+1)
}
