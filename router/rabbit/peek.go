package rabbit

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// AMQP can read a message only by taking it, so a peek must put its messages back in their order. A classic queue does
// that by itself. A quorum queue appends them to a list of returned messages, which it delivers first. So a peek follows
// two rules:
//
//   - It returns its messages by closing the channel. The queue then takes them back consumer by consumer, in the order
//     of delivery. With basic.get, each message would have its own consumer, and a nack can put a message last.
//   - It takes the whole list of returned messages. If a crash has returned 1 to 5, a peek at only two of them would
//     leave 3, 4, 5, 1, 2.

// peekPatience ends a peek at a queue that has fewer messages than were counted, as when some have expired.
const peekPatience = 5 * time.Second

var (
	errPeekDrops = errors.New("the queue has an x-delivery-limit below 10, so a peek could drop messages: " +
		"start the consumer instead")
	errPeekDelays = errors.New("the queue has a delayed retry, so a peek would reorder it: start the consumer instead")
)

// Peek returns the metadata of up to n messages at the head of a queue. They stay there in their order, but each was
// delivered once more, which counts towards the queue's delivery limit. So a message near that limit is replaced by a
// copy at the end of the queue.
//
// It refuses a queue that was declared with a low delivery limit or a delayed retry, if the user may see that.
func (b *transport) Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error) {
	declared, err := b.consume.readDeclaration(ctx, queue)
	switch {
	case err != nil:
		return nil, err
	case declared.hasLowLimit():
		return nil, errPeekDrops
	case declared.delaysReturns():
		return nil, errPeekDelays
	}

	p := &peek{queue: queue} // read only after a success: if ctx ends first, the call still writes it
	err = b.consume.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		defer b.spareNearLimit(ch, p) // only at the end, or the peek could read the copies
		return p.read(ctx, ch, n)
	})
	if err != nil {
		return nil, err
	}

	return p.head[:min(n, len(p.head))], nil
}

// peek has the messages that one call of Peek has taken.
type peek struct {
	queue     string
	head      []message.Metadata
	nearLimit []amqp.Delivery
	// amidReturns says that the last message came from a quorum queue's list of returned messages.
	amidReturns bool
}

// read takes n messages, and then more in growing steps, until the list of returned messages has ended.
func (p *peek) read(ctx context.Context, ch *amqp.Channel, n int) error {
	q, err := ch.QueueDeclarePassive(p.queue, true, false, false, false, nil)
	if err != nil {
		return err
	}

	wanted := min(n, q.Messages)
	for step := 1; len(p.head) < wanted; step *= 2 {
		complete, err := p.take(ctx, ch, min(wanted-len(p.head), math.MaxUint16))
		if !complete {
			return err
		}
		if p.amidReturns {
			wanted = min(max(wanted, len(p.head)+step), q.Messages)
		}
	}

	return nil
}

// take gets n messages with a new consumer, because a consumer's prefetch cannot change.
func (p *peek) take(ctx context.Context, ch *amqp.Channel, n int) (complete bool, err error) {
	if err := ch.Qos(n, 0, false); err != nil {
		return false, err
	}
	tag := nextTag("peek")
	deliveries, err := ch.Consume(p.queue, tag, false, false, false, false, nil)
	if err != nil {
		return false, err
	}

	for range n {
		select {
		case d, open := <-deliveries:
			if !open {
				return false, amqp.ErrClosed
			}
			p.add(&d)
		case <-time.After(peekPatience):
			return false, nil
		case <-ctx.Done():
			return false, ctx.Err()
		}
	}
	if !p.amidReturns {
		return true, nil
	}

	err = ch.Cancel(tag, false) // a queue with a single active consumer would not serve the next one
	return err == nil, err
}

func (p *peek) add(d *amqp.Delivery) {
	received := &inbound.AMQP{Redelivered: d.Redelivered, Headers: d.Headers}
	_, p.amidReturns = returns(received)
	if letter.ReturnsFor(received).NearLimit() {
		p.nearLimit = append(p.nearLimit, *d)
	}

	msg, _ := DefaultMarshaler{}.Unmarshal(*d) // it never fails
	p.head = append(p.head, msg.Metadata)
}

// spareNearLimit renews the deliveries that the closing of ch could drop.
func (b *transport) spareNearLimit(ch *amqp.Channel, p *peek) {
	var copies renewer
	for _, d := range p.nearLimit {
		if copies.renew(b.Connection, ch, new(delivered(context.Background(), b.vhost, p.queue, &d)), diedOfLimit(&d)) {
			_ = d.Ack(false) // if the channel has closed, the message comes twice
		}
	}
}
