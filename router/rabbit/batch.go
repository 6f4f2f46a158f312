package rabbit

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// BatchPrefetch is the best prefetch for batches: one batch is at work, and the next one waits.
const BatchPrefetch = 2 * settle.BatchMessages

// HandleBatch is Handle for a handler that takes many messages at once, in one transaction with all
// their claims. The returned func consumes on a new channel, until ctx ends or the channel is closed.
// Then it closes the channel, and returns when no handler runs any more.
//
//	consume, err := rabbit.HandleBatch(ctx, box, rabbit.HandleConfig{Queue: "orders", Letters: pub}, ship)
//	ch, err := conn.Channel()
//	err = consume(ch)
//
// See middleware.BatchHandler for the rules that fn must keep. each has the context of each delivery:
// its inbox.Current is the claim of that one.
func HandleBatch(ctx context.Context, b *inbox.Inbox, c HandleConfig, fn func(ctx context.Context, ds []amqp.Delivery, each []context.Context) error) (consume func(ch *amqp.Channel) error, err error) {
	if c.Order != nil {
		return nil, fmt.Errorf("rabbit.HandleBatch: %w", settle.ErrOrderedBatch)
	}
	l, err := newLoop(ctx, b, c, fn == nil)
	if err != nil {
		return nil, err
	}
	batcher := settle.NewBatcher(l.settler, func(ctx context.Context, ps []*plain, each []context.Context) error {
		ds := make([]amqp.Delivery, len(ps))
		for i, p := range ps {
			ds[i] = p.forHandler()
		}
		return l.batchWithoutChannel(ds, func() error { return fn(ctx, ds, each) })
	})
	return func(ch *amqp.Channel) error {
		l.awaitWorkable(l.settler.Probe(l.config.Consumer))
		if ctx.Err() != nil {
			_ = ch.Close()
			return nil //nolint:nilerr // this is the orderly end
		}

		channel := l.channelOf(amqp.Delivery{Acknowledger: ch})
		if err := ch.Qos(BatchPrefetch, 0, false); err != nil {
			return fmt.Errorf("set prefetch: %w", err)
		}
		c := &batchConsumer{ch: ch, queue: l.config.Queue, parking: parking{grown: make(chan struct{}, 1)}}
		if err := c.start(); err != nil {
			return fmt.Errorf("consume from %q: %w", l.config.Queue, err)
		}
		a := &answers{to: ch}
		var handling sync.WaitGroup
		for d := range c.receive(channel.until, a) {
			a.take(d.DeliveryTag)
			p := l.plain(d)
			p.answers, p.parking, p.spot.consumer = a, &c.parking, c.parking.consumer
			handling.Go(func() { batcher.Settle(&p.message, l.config.Consumer, &p.message.Delivery, p) })
		}
		handling.Wait()
		if channel.hasDied() { // a Close must not disturb a recovery
			select {
			case <-channel.gone:
			case <-ctx.Done():
				return nil
			}
		}
		if err := ch.Close(); ctx.Err() == nil {
			return errors.Join(errors.New("the channel was closed"), err)
		}
		return nil
	}, nil
}

// batchConsumer is the consumer of HandleBatch on one channel.
type batchConsumer struct {
	ch         *amqp.Channel
	queue, tag string
	deliveries <-chan amqp.Delivery
	parking    parking
}

func (c *batchConsumer) start() (err error) {
	c.parking.nextConsumer()
	c.tag = nextTag("batch")
	c.deliveries, err = c.ch.Consume(c.queue, c.tag, false, false, false, false, nil)
	return err
}

// receive yields deliveries until ctx ends. It cancels a consumer only if all its deliveries are parked, so a single
// active consumer stays active until its channel is closed.
func (c *batchConsumer) receive(ctx context.Context, a *answers) iter.Seq[amqp.Delivery] {
	return func(yield func(amqp.Delivery) bool) {
		for ctx.Err() == nil {
			select {
			case d, ok := <-c.deliveries:
				if !ok || !yield(d) {
					return
				}
			case <-c.parking.grown:
				tag, deliveries := c.tag, c.deliveries
				if !c.parking.holds(BatchPrefetch) {
					continue
				}
				if c.start() != nil {
					return // the channel is closed
				}
				if _, err := a.retire(c.ch, tag, deliveries, nil); err != nil {
					return
				}
			case <-ctx.Done():
			}
		}
	}
}
