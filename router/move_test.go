package router_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// TestAQueueIsReplacedUnderTraffic does what the runbook says: a quorum queue takes the place of a
// classic one while events come. For a while, both queues get each event, and two versions of the service
// run. There is one effect for each event.
func TestAQueueIsReplacedUnderTraffic(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const before, after = queue + "_classic", queue + "_quorum" // as rabbit.PubSub names them
	r.must(r.raw.ExchangeDeclare(queue, "fanout", true, false, false, false, nil))
	_, err := r.raw.QueueDeclare(before, true, false, false, false, nil)
	r.must(err)
	r.must(r.raw.QueueBind(before, "", queue, false, nil))

	var was, is events
	stopOld := r.start(r.box("shop", 4, &was), router.Config{Topics: rabbit.PubSub("classic"), Topology: quick()}, effect)

	sent := 0
	send := func(done func() bool) {
		r.eventually("traffic", func() bool {
			for range 20 {
				p := event(fmt.Sprint("event-", sent), fmt.Sprint("effect-", sent))
				c, err := r.raw.PublishWithDeferredConfirmWithContext(t.Context(), queue, "", true, false, p)
				r.must(err)
				if ok, err := c.WaitContext(t.Context()); !ok || err != nil {
					t.Fatalf("not confirmed: %v", err)
				}
				sent++
			}
			return done()
		})
	}
	send(func() bool { return was.of(inbox.Processed) > 50 })

	// The first start of the new version creates the queue, and is refused.
	box := r.box("shop", 4, &is)
	config := router.Config{Topics: rabbit.PubSub("quorum"), Topology: quick(), Stack: middleware.StackConfig{Config: middleware.Config{Consumer: before}}}
	r.says(r.refused(r.service(box, config, effect)).Error(), "accept-queue", before, after)
	onlyOld := sent
	send(func() bool { return r.ready(after) > 50 })

	moved := r.broker[strings.LastIndex(r.broker, "/"):] + "/" + after
	_, err = box.Change(t.Context(), before, inbox.Change{Queue: &moved}, inbox.Note{Who: "test", Why: "now a quorum queue"})
	r.must(err)
	stopNew := r.start(box, config, effect)
	func() { // the new version gets ahead, or the old one could win every claim
		was.brake.Lock()
		defer was.brake.Unlock()
		send(func() bool { return is.of(inbox.Processed) > 50 })
	}()
	send(func() bool { return was.of(inbox.Duplicate) > 50 })

	r.eventually("the old queue is empty", func() bool { return settled(&was) == sent })
	stopOld()
	_, err = r.raw.QueueDelete(before, true, true, false) // fails if a message is left
	r.must(err)
	send(func() bool { return true })
	r.eventually("the new queue is empty", func() bool { return settled(&is) == sent-onlyOld })
	stopNew()
	r.effects(sent)
}

func settled(e *events) int { return e.of(inbox.Processed) + e.of(inbox.Duplicate) }

// TestTwoTransportsShareTheirClaims checks a service that moves from another transport to RabbitMQ. A
// producer sends each event both ways, because it repeats its work after it has moved.
func TestTwoTransportsShareTheirClaims(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var e events
	conn, err := rabbit.NewConnection(r.broker, rabbit.ConnectionConfig{})
	r.must(err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	r.must(err)
	defer pub.Close()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: quick()})
	r.must(err)
	defer sub.Close()
	other := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
	defer other.Close()
	stack, err := middleware.NewStack(r.box("shop", 4, &e), pub.ToQueues(), middleware.StackConfig{
		Config: middleware.Config{Consumer: "shop.stock", Queue: queue}, Logger: r.log.Logger(),
	})
	r.must(err)
	mill, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	r.must(err)
	mill.AddMiddleware(stack.Middleware)
	mill.AddConsumerHandler("old", "orders", other, effect)
	mill.AddConsumerHandler("new", queue, sub, effect)
	done := make(chan error, 1)
	go func() { done <- mill.Run(t.Context()) }()
	<-mill.Running()
	for n := range 20 {
		id := fmt.Sprint("event-", n)
		r.must(other.Publish("orders", message.NewMessage(id, []byte(id))))
		r.must(pub.Publish(queue, message.NewMessage(id, []byte(id))))
	}
	r.eventually("all are handled", func() bool { return settled(&e) == 40 })
	r.must(mill.Close())
	r.must(<-done)
	r.effects(20)
}
