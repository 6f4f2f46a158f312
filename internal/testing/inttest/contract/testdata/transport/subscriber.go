package transport

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

type subscriber struct {
	broker  *Broker
	config  broker.SubscriberConfig
	closing context.Context
	close   context.CancelFunc
	running sync.WaitGroup
}

func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	if c.Concurrency == 0 || c.OrderBy != nil { // there are no lanes
		c.Concurrency = 1
	}
	s := &subscriber{broker: b, config: c}
	s.closing, s.close = context.WithCancel(context.Background())

	return s, nil
}

func (s *subscriber) Subscribe(ctx context.Context, name string) (<-chan *message.Message, error) {
	if !s.config.Queues {
		name = s.broker.Queue(name)
	}
	if !s.broker.server.with(name, func(q *queue) { q.consumers++ }) {
		return nil, fmt.Errorf("there is no queue %q", name)
	}

	stopping, stop := context.WithCancel(ctx)
	context.AfterFunc(s.closing, stop)
	alive, abandon := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(stopping, func() { time.AfterFunc(s.config.CloseTimeout, abandon) })

	out := make(chan *message.Message)
	s.running.Go(func() {
		var workers sync.WaitGroup
		for range s.config.Concurrency {
			workers.Go(func() { s.work(alive, stopping, name, out) })
		}
		workers.Wait()

		s.broker.server.with(name, func(q *queue) { q.consumers-- })
		close(out)
	})

	return out, nil
}

func (s *subscriber) work(alive, stopping context.Context, queue string, out chan<- *message.Message) {
	for {
		m, ok := s.broker.server.take(stopping, queue)
		if !ok {
			return
		}

		headers := map[string]any{}
		for name, value := range m.msg.Metadata {
			headers[name] = value
		}
		msg := m.msg.Copy()
		msg.SetContext(alive)
		broker.SetDelivery(msg, broker.Delivery{
			Broker: s.broker.Name(), Queue: queue, Route: m.topic, Headers: headers,
			Redelivered: m.redelivered, Stopping: stopping,
		})

		select {
		case out <- msg:
			select {
			case <-msg.Acked():
				continue
			case <-msg.Nacked():
			case <-alive.Done():
			}
		case <-stopping.Done():
		}

		m.redelivered = true
		s.broker.server.put(queue, m)
	}
}

func (s *subscriber) Close() error {
	s.close()
	s.running.Wait()

	return nil
}
