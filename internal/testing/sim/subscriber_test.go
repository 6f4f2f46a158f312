package sim

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

type subscriber struct {
	*transport

	config        broker.SubscriberConfig
	open          context.Context
	cancel        context.CancelFunc
	subscriptions sync.WaitGroup
}

func (t *transport) Subscriber(config broker.SubscriberConfig) (message.Subscriber, error) {
	if log := t.server.lanes; log != nil {
		return log.subscriber(t, config), nil
	}

	config.CloseTimeout = cmp.Or(config.CloseTimeout, 25*time.Second)
	if config.Concurrency == 0 || config.OrderBy != nil {
		config.Concurrency = 1
	}

	s := &subscriber{transport: t, config: config}
	s.open, s.cancel = context.WithCancel(context.Background())

	return s, nil
}

func (s *subscriber) Close() error {
	s.cancel()
	s.subscriptions.Wait()

	return nil
}

type subscription struct {
	*subscriber

	queue      *queue
	out        chan *message.Message
	stopping   context.Context // ends when no more messages are wanted
	handling   context.Context // of the messages; it ends CloseTimeout later
	credit     int             // guarded by server.mu
	deliveries sync.WaitGroup
}

func (s *subscriber) Subscribe(ctx context.Context, name string) (<-chan *message.Message, error) {
	stopping, stop := context.WithCancel(ctx)
	handling, abandon := context.WithCancel(context.WithoutCancel(ctx))
	sub := &subscription{
		subscriber: s, out: make(chan *message.Message), stopping: stopping, handling: handling, credit: s.config.Concurrency,
	}

	b := s.server
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.config.Queues {
		sub.queue = b.queue(name)
	} else {
		sub.queue = b.queue(s.Queue(name))
		b.bind(name, sub.queue)
	}
	sub.queue.subscriptions = append(sub.queue.subscriptions, sub)
	b.dispatch(sub.queue)

	context.AfterFunc(s.open, stop)
	s.subscriptions.Go(func() {
		defer close(sub.out)
		<-stopping.Done()

		b.mu.Lock()
		sub.queue.subscriptions = slices.DeleteFunc(sub.queue.subscriptions, func(o *subscription) bool { return o == sub })
		b.mu.Unlock()

		time.AfterFunc(s.config.CloseTimeout, abandon)
		sub.deliveries.Wait()
	})

	return sub.out, nil
}

// deliver follows one delivery until it is settled. up ends with the broker's next outage.
func (s *subscription) deliver(up context.Context, e entry, f fault, r *rng) {
	p := s.process

	// When the channel closes, the broker requeues an unacknowledged message, although its handler may still run.
	channel, closeChannel := context.WithCancel(p.life)
	defer closeChannel()
	defer context.AfterFunc(up, closeChannel)()
	latency := r.latency()
	cancelRequeue := context.AfterFunc(channel, func() { s.server.after(latency, func() { s.settle(e, false) }) })

	stopping, stop := context.WithCancel(s.stopping)
	defer stop()
	context.AfterFunc(channel, stop)

	if p.wait(stopping, r.latency()) != nil {
		return
	}
	if f == channelLost {
		time.AfterFunc(r.upTo(30*time.Millisecond), closeChannel)
	}
	if !s.handle(stopping, e) || p.wait(channel, r.latency()) != nil {
		return
	}

	f, _ = p.operation(site{atAck, s.queue.name}, e.label)
	if f != requestLost && f != crashBefore && cancelRequeue() {
		s.server.after(latency, func() { s.settle(e, true) })
	}
	if f == crashBefore || f == crashAfter {
		p.kill()
	}
}

type deliveryKey struct{}

// deliveryOf names the delivery that a statement belongs to, if any. A driver has nothing but the context to tell two
// handlers apart that send the same statement at the same instant.
func deliveryOf(ctx context.Context) string {
	label, _ := ctx.Value(deliveryKey{}).(string)
	return label
}

// handle passes a message to the consumer, and reports whether the consumer has acknowledged it.
func (s *subscription) handle(stopping context.Context, e entry) bool {
	ctx, cancel := context.WithCancel(s.handling)
	defer cancel()
	msg := e.msg.Copy()
	msg.SetContext(context.WithValue(ctx, deliveryKey{}, e.label))
	broker.SetDelivery(msg, broker.Delivery{
		Broker: s.Name(), Queue: s.queue.name, Route: e.topic, Redelivered: e.redelivered, Stopping: stopping,
	})

	select {
	case s.out <- msg:
	case <-stopping.Done():
		return false
	}

	select {
	case <-msg.Acked():
		return true
	case <-msg.Nacked():
	case <-ctx.Done():
	}

	return false
}

// settle removes or requeues a delivered message. The caller holds server.mu.
func (s *subscription) settle(e entry, acked bool) {
	b := s.server
	if !acked {
		e.redelivered = true
		b.enqueue(s.queue, e)
	} else if e.epoch == b.epoch {
		b.entries--
	}

	s.credit++
	b.dispatch(s.queue)
}
