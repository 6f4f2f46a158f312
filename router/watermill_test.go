package router_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	mill "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestChainOfOwnMiddleware(t *testing.T) {
	t.Parallel()
	r, seen := newRig(t), new(events)
	svc, err := router.New(r.broker, r.box("test", 2, seen), router.Config{
		Topology: quick(), Concurrency: 1, Logger: r.log.Logger(),
	})
	r.must(err)
	sub, err := svc.Subscriber(rabbit.Queues())
	r.must(err)

	var copied atomic.Bool
	svc.Watermill().AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			switch body := string(msg.Payload); {
			case body == "skip":
				return nil, inbox.Skip
			case body == "drop":
				return nil, nil
			case body == "copy" && !copied.Swap(true):
				return h(msg.Copy())
			}
			msg.SetContext(context.Background())
			return h(msg)
		}
	})
	svc.Watermill().AddConsumerHandler("stock", queue, sub, effect)
	stop := r.run(svc)

	for _, body := range []string{"skip", "drop", "replace", "replace", "copy"} {
		p := event(body, body)
		p.MessageId = body
		r.send(p)
	}
	r.says(r.logged("before it reached the stack"), "message_id=drop", "total=1")
	r.logged("CopyWithContext")
	r.eventually("three outcomes", func() bool { return seen.total() == 3 })

	stop()
	r.effects(2)
	r.nothingLeft()
}

// shortMemory takes the second and third delivery for duplicates. Then its window is over.
type shortMemory struct{ asked atomic.Int64 }

func (m *shortMemory) IsDuplicate(context.Context, string) (bool, error) {
	n := m.asked.Add(1)
	return n == 2 || n == 3, nil
}

func TestChainWithDeduplicatorLosesNoRetry(t *testing.T) {
	t.Parallel()
	r, seen, memory := newRig(t), new(events), new(shortMemory)
	config := router.Config{Topology: quick(), Stack: middleware.StackConfig{InPlace: time.Millisecond}}
	svc := r.service(r.box("test", 2, seen), config, func(msg *message.Message) error {
		if memory.asked.Load() == 1 {
			return errors.New("broken")
		}
		return effect(msg)
	})
	svc.Watermill().AddMiddleware((&mill.Deduplicator{Repository: memory}).Middleware)
	r.run(svc)

	r.send(event("k", "k"))
	r.logged("Watermill's Deduplicator")
	r.eventually("the retry", func() bool { return seen.of(inbox.Processed) == 1 })
	r.effects(1)
}

func TestOwnDeclarationBeforeHandleSurvivesRestarts(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	conn, err := rabbit.NewConnection(r.broker, rabbit.ConnectionConfig{Logger: r.log.Logger()})
	r.must(err)
	defer conn.Close()
	letters, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: quick()})
	r.must(err)
	defer letters.Close()

	for range 2 {
		_, err = r.raw.QueueDeclare(queue, true, false, false, false, nil)
		r.must(err)
		_, err = rabbit.Handle(t.Context(), r.box("test", 2, new(events)), rabbit.HandleConfig{Queue: queue, Letters: letters},
			func(context.Context, amqp.Delivery) error { return nil })
		r.must(err)
	}
}
