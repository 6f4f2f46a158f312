package rabbit

import (
	"context"
	"maps"
	"math/bits"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	// renewTimeout limits the publishing of one copy. A shutdown waits for it.
	renewTimeout = 5 * time.Second
	// renewRest follows a failure, so that a whole prefetch does not wait for a blocked broker, message by message.
	renewRest = 10 * time.Second
)

// renewer publishes the copies of inbound.Keeper.Renew for one queue, one at a time.
type renewer struct {
	mu       sync.Mutex
	failedAt time.Time
	total    uint64
}

// renew reports whether the broker has confirmed a copy of d. from is the channel that delivered d.
func (r *renewer) renew(conn *Connection, from *amqp.Channel, d *inbound.AMQP, dead bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	returnedAlready := from.IsClosed()
	if returnedAlready || time.Since(r.failedAt) < renewRest {
		return false
	}

	log := conn.config.Logger.With("queue", d.Queue, "message_id", d.MessageID())
	if err := conn.publishCopy(d.Queue, renewed(d, dead)); err != nil {
		r.failedAt = time.Now()
		log.Error("a waiting message could not be republished, so the queue's delivery limit may drop it: "+
			"avoid restarts, and set a policy with a higher delivery-limit or a dead-letter-exchange", "err", err)
		return false
	}

	r.total++
	if bits.OnesCount64(r.total) == 1 {
		log.Warn("a waiting message was moved to the end of its queue, so that the delivery limit cannot drop it",
			"total", r.total)
	}
	return true
}

// renewed returns the copy of a delivery. A live message keeps its first route, and a dead letter the broker's record
// of its death.
func renewed(d *inbound.AMQP, dead bool) amqp.Publishing {
	texts := letter.Texts(d)
	if !dead {
		texts[wire.HeaderQueue], texts[wire.HeaderExchange], texts[wire.HeaderRoutingKey] = d.Origin()
		return again(d, texts)
	}

	p := again(d, texts)
	delete(p.Headers, wire.HeaderHistory) // again has added x-death to it
	record := maps.Clone(d.Headers)
	maps.DeleteFunc(record, func(name string, _ any) bool {
		return name != wire.HeaderHistory && !strings.Contains(name, "-death")
	})
	maps.Copy(p.Headers, record)
	return p
}

// publishCopy returns nil when the queue has the message.
func (c *Connection) publishCopy(queue string, p amqp.Publishing) error {
	out, err := prepareMessage("", queue, p)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(context.Background(), renewTimeout)
	defer cancel()

	errs := make([]error, 1)
	c.copies.each(ctx, []outgoing{out}, errs)
	return errs[0]
}

// Renew implements inbound.Keeper. With key lanes, a message moves to the table instead, see returned.go.
func (it *item) Renew(dead bool) bool {
	s := it.subscription
	return s.keyLanes == nil && s.renewer.renew(s.owner.conn, it.session.ch, &it.ctx.AMQP, dead)
}

// spare renews a delivery that no handler has got, if one more return would bring it close to its limit. It reports
// whether the caller must acknowledge it. Without Sekali's middleware or collector, the limit stays the user's affair.
func (s *subscription) spare(ses *session, d *inbound.AMQP) (renewed bool) {
	if s.keyLanes != nil { // the later messages of its lane would pass the copy
		return false
	}
	if s.suspension.consumer.Load().Probe == nil || !letter.ReturnsFor(d).NearLimit() {
		return s.spareLetter(ses, d)
	}

	dead := !s.hasStack() // only the collector is left
	return s.renewer.renew(s.owner.conn, ses.ch, d, dead)
}

// spareLetter renews a dead letter that has any delivery count, because the limit of its queue is not known. It reports
// whether the caller must acknowledge it.
func (s *subscription) spareLetter(ses *session, d *inbound.AMQP) (renewed bool) {
	counted := s.readsLetters(ses) && letter.ReturnsFor(d).Count > 0
	return counted && s.renewer.renew(s.owner.conn, ses.ch, d, true)
}

// sparePrefetched is spare for a delivery that the subscription has not taken. It also acknowledges it.
func (s *subscription) sparePrefetched(ses *session, d *amqp.Delivery) (renewed bool) {
	s.noteLetter(ses, d)
	renewed = s.spare(ses, new(delivered(ses.until, s.owner.conn.vhost, s.queue, d)))
	if renewed {
		_ = d.Ack(false) // if the channel has closed, the message comes twice
	}
	return renewed
}

// end is session.end for a session that may have prefetched deliveries near their limit.
func (s *subscription) end(ses *session) {
	if ses.sawSuspect && s.keyLanes == nil || s.readsLetters(ses) {
		ses.needed.Wait() // a single active consumer must not hand over while a handler runs
		for d := range s.cancelConsumer(ses) {
			s.sparePrefetched(ses, &d)
		}
	}
	ses.end()
}
