package rabbit

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// item is one delivery in this process.
type item struct {
	subscription *subscription
	session      *session
	tag          uint64
	msg          *message.Message
	ctx          inbound.AMQPContext // of msg
	cancel       context.CancelFunc
	lane         string
	settlement   inbound.Settlement
	size         int            // of its body
	counted      atomic.Bool    // its body is in subscription.bodies
	widens       bool           // see widenBeforeAck
	unreadable   bool           // no handler may get it
	offered      chan struct{}  // nil unless the next item waits for the offer of this item
	returned     *amqp.Delivery // nil unless the item moves to the table if a stop interrupts it
}

// take makes the message of a delivery. Nothing may wait with the message after until has ended.
func (s *subscription) take(until context.Context, ses *session, d *amqp.Delivery) *item {
	takesOver := s.soleConsumer && !ses.hasTaken()
	ses.take(d.DeliveryTag)
	ses.active.Store(true)
	if d.Redelivered {
		ses.lastReturned.Store(d.DeliveryTag)
	}
	s.alive.Note(nil)
	it := &item{subscription: s, session: ses, tag: d.DeliveryTag, size: len(d.Body)}
	it.ctx.Set(delivered(until, s.owner.conn.vhost, s.queue, d))
	it.ctx.Delivery.Settlement = &it.settlement
	if s.dropin == nil { // in an application, the service acknowledges, and not a chain of middleware
		it.settlement.Chain = &s.receiver.chain
	}
	if s.owner.config.Concurrency == 1 {
		it.ctx.Delivery.Lookahead = &s.workers.next
	}
	it.ctx.AMQP.Keeper = it
	it.ctx.AMQP.SoleConsumer = s.soleConsumer
	it.ctx.AMQP.TakesOver = takesOver
	if letter.ReturnsFor(&it.ctx.AMQP).NearLimit() {
		ses.sawNearLimit.Store(s.keyLanes == nil)
	}
	if s.hasTable && countedReturns(d) > 0 {
		it.returned = new(*d)
	}
	if s.keyLanes != nil {
		s.keyLanes.notePriority(s.log, d.Priority)
	}
	restore(d, &it.ctx.AMQP)
	err := protect(func() (err error) { it.msg, err = s.owner.config.Marshaler.Unmarshal(*d); return err })
	if err != nil || it.msg == nil {
		it.unreadable = s.dropin != nil
		s.logUnreadable(err)
		it.msg, _ = DefaultMarshaler{}.Unmarshal(*d)
	}
	keepAlteredNote(it.msg, d)
	it.ctx.Context, it.cancel = context.WithCancel(s.handlers) //nolint:fatcontext // each message has a new one
	it.msg.SetContext(&it.ctx)
	if s.dropin != nil {
		it.msg.SetContext(inbound.WithHosted(it.ctx.Context, &it.ctx.Delivery))
	}
	if s.owner.config.OrderBy != nil {
		if err := protect(func() error { it.lane = s.owner.config.OrderBy(it.msg); return nil }); err != nil {
			s.log.Error("OrderBy failed, so the message goes into the lane without a name", "err", err)
		}
	}
	return it
}

// protect runs a func of the configuration. If it panicked for one message, that message
// would end the process again and again.
func protect(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = errortext.Panic("panic", v)
		}
	}()
	return f()
}

func (s *subscription) settle(it *item, ack bool) {
	it.cancel()
	it.releaseMemory()
	if !ack && (s.leaveToStop(it) || s.returnsByClosing(it.session)) {
		it.session.needed.Done() // the stop hands it over, or closing the channel returns it to its place, which a nack may not
		return
	}
	it.session.settle(s.answer(it, ack), &s.owner.stats.late)
}

// returnsByClosing reports whether a session is about to close its channel with its consumer still on it. That consumer
// would get a nacked delivery again. A stopping reader of dead letters closes its channel, too, and nacks would shuffle
// a quorum queue. A session with a table keeps its consumer at a stop until it has stored the returned messages, and a
// nack before that would cost a message two of its few returns.
func (s *subscription) returnsByClosing(ses *session) bool {
	staysAtStop := s.ordered || s.hasTable || s.forLetters || s.collector.seen.Load()
	return ses.suspended() || staysAtStop && s.stopping.Err() != nil || s.neverNacks()
}
