package rabbit

import (
	"math/bits"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/pump"
)

// receiver is where a subscription's messages go, and what their answers have shown. All workers use it.
type receiver struct {
	out    chan *message.Message
	direct pump.Handler // takes the place of out, unless it is nil

	chain    inbound.Chain // the middleware that its messages have passed
	bypassed atomic.Uint64 // acks that did not come from the claim's middleware, see acceptsAck
	nacks    atomic.Int64  // since the last ack
}

// acceptsAck reports whether an ack may go to the broker. It logs acks that did not come from the claim's middleware,
// each time that their number has doubled.
func (s *subscription) acceptsAck(it *item) bool {
	if it.settlement.Accounted.Load() || !s.receiver.chain.Claims.Load() || s.stored { // the table acknowledges what it stores
		return true
	}

	// The Deduplicator remembers failed messages, too. They pass when it has forgotten them.
	d := &it.ctx.AMQP
	requeue := s.receiver.chain.Deduplicates.Load() && (d.Redelivered || d.CameBack())

	if n := s.receiver.bypassed.Add(1); bits.OnesCount64(n) == 1 {
		s.log.Warn("other middleware acknowledged a message before it reached middleware.Idempotent: remove Deduplicator and "+
			"InstantAck, and filter with inbox.Skip inside of it",
			"message_id", d.MessageID(), "requeued", requeue, "total", n)
	}
	return !requeue
}
