package rabbit

import (
	"math/bits"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// acceptsAck reports whether an ack may go to the broker. It logs acks that did not come from the claim's middleware,
// each time that their number has doubled.
func (s *subscription) acceptsAck(it *item) bool {
	if it.settlement.Accounted.Load() || !s.chain.Claims.Load() || s.owner.stored { // the table acknowledges what it stores
		return true
	}

	// The Deduplicator remembers failed messages, too. They pass when it has forgotten them.
	d := &it.ctx.AMQP
	requeue := s.chain.Deduplicates.Load() && (d.Redelivered || d.CameBack())

	if n := s.bypassed.Add(1); bits.OnesCount64(n) == 1 {
		s.log.Warn("other middleware acknowledged a message before it reached the stack: remove Deduplicator and "+
			"InstantAck, and filter with inbox.Skip inside the stack (see "+advice.Manual+"reference/watermill.md)",
			"message_id", d.MessageID(), "requeued", requeue, "total", n)
	}
	return !requeue
}
