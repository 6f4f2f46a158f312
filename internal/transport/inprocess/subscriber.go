package inprocess

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// localSubscriber delivers one message of each queue at a time.
type localSubscriber struct {
	broker       *local
	topics       bool
	closeTimeout time.Duration

	mu      sync.Mutex // no subscription begins while Close waits for them
	closing context.Context
	close   context.CancelFunc
	running sync.WaitGroup
}

func (l *local) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	s := &localSubscriber{broker: l, topics: !c.Queues, closeTimeout: cmp.Or(c.CloseTimeout, 25*time.Second)}
	s.closing, s.close = context.WithCancel(context.Background())

	return s, nil
}

func (s *localSubscriber) Subscribe(ctx context.Context, queue string) (<-chan *message.Message, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Err() != nil {
		return nil, fmt.Errorf("subscribe to %q: %w", queue, broker.ErrClosed)
	}

	out := make(chan *message.Message)
	offers, leave := s.broker.join(queue, s.topics)
	s.running.Go(func() {
		defer close(out)
		defer leave()

		stopping, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(s.closing, stop)()

		for stopping.Err() == nil {
			select {
			case o := <-offers:
				o.result <- s.deliver(stopping, queue, o, out)
			case <-stopping.Done():
			}
		}
	})

	return out, nil
}

// deliver returns nil if a handler has acknowledged the message.
func (s *localSubscriber) deliver(stopping context.Context, queue string, o offer, out chan<- *message.Message) error {
	msg := o.msg
	ctx, abandon := linger.Context(stopping, s.closeTimeout)
	defer abandon()
	msg.SetContext(ctx)
	broker.SetDelivery(msg, broker.Delivery{Queue: queue, Route: o.route, Lane: s.broker.laneOf(queue, msg), Stopping: stopping})

	id := msg.UUID
	select {
	case out <- msg:
	case <-stopping.Done():
		return errStopped(queue)
	}

	select {
	case <-msg.Acked():
		return nil
	case <-msg.Nacked():
	case <-ctx.Done():
	}

	return fmt.Errorf("the handler of %q did not acknowledge message %q", queue, id)
}

func (s *localSubscriber) Close() error {
	s.mu.Lock()
	s.close()
	s.mu.Unlock()
	s.running.Wait()

	return nil
}
