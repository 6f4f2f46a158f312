package transport

import (
	"context"
	"fmt"
	"io"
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
	subscription, res, err := open(ctx, s.broker.address, request{Operation: subscribe, Queue: name})
	if err != nil {
		return nil, err
	}
	if res.Missing {
		subscription.Close()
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

		leave(subscription)
		close(out)
	})

	return out, nil
}

// work delivers one message at a time until stopping ends. It replaces a lost connection.
func (s *subscriber) work(alive, stopping context.Context, queue string, out chan<- *message.Message) {
	for stopping.Err() == nil {
		c, _, err := open(stopping, s.broker.address, request{Operation: consume, Queue: queue})
		if err == nil {
			s.receive(alive, stopping, c, queue, out)
			leave(c)
		}

		select {
		case <-time.After(time.Second):
		case <-stopping.Done():
		}
	}
}

func (s *subscriber) receive(alive, stopping context.Context, c *connection, queue string, out chan<- *message.Message) {
	release := context.AfterFunc(stopping, func() { c.SetReadDeadline(time.Now()) })
	defer release()

	for {
		var r record
		if c.Decode(&r) != nil || stopping.Err() != nil {
			return
		}

		msg := message.NewMessageWithContext(alive, r.UUID, r.Payload)
		headers := map[string]any{}
		for name, value := range r.Metadata {
			msg.Metadata.Set(name, value)
			headers[name] = value
		}
		broker.SetDelivery(msg, broker.Delivery{
			Broker: s.broker.Name(), Queue: queue, Route: r.Topic, Headers: headers,
			Redelivered: r.Redelivered, Stopping: stopping,
		})

		select {
		case out <- msg:
		case <-stopping.Done():
			return
		}

		select { // if the answer is lost, the server delivers the record again
		case <-msg.Acked():
			c.Encode(true)
		case <-msg.Nacked():
			c.Encode(false)
		case <-alive.Done():
			return
		}
	}
}

// leave closes a connection after the server has read all acks, and has taken back an unsettled record.
func leave(c *connection) {
	c.CloseWrite()
	c.SetReadDeadline(time.Now().Add(time.Minute))
	io.Copy(io.Discard, c)
	c.Close()
}

func (s *subscriber) Close() error {
	s.close()
	s.running.Wait()

	return nil
}
