package sekaliamqp_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

const waitsForTurn = "waiting for its turn"

func TestANewInstanceWaitsForItsTurnOnAnExclusiveQueue(t *testing.T) {
	for name, exclusive := range map[string]struct{ before, after bool }{
		"both releases are exclusive": {true, true},
		"the new release adds it":     {false, true},
		"the new release removes it":  {true, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("orders")
			s.send("orders", 2)

			s.config.Consume.Exclusive = exclusive.before
			old := open(s, amqp.NewSubscriber)
			toOld, err := old.Subscribe(t.Context(), "orders")
			s.must(err)
			receive(s, toOld).Ack()
			receive(s, toOld) // the old instance stops before it has handled this one

			s.config.Consume.Exclusive = exclusive.after
			toNew, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), "orders")
			s.must(err)
			s.must(old.Close())

			msg := receive(s, toNew)
			msg.Ack()
			if msg.UUID != "1" || s.log.Count(waitsForTurn) != 1 {
				t.Errorf("got message %s after %d notices of the wait, want 1 and 1", msg.UUID, s.log.Count(waitsForTurn))
			}
		})
	}
}

// The broker's refusal has at most 255 bytes, so its end is missing here.
func TestASubscriberWaitsForItsTurnOnAQueueWithALongName(t *testing.T) {
	s := newShop(t)
	s.config.Consume.Exclusive = true

	for range 2 {
		_, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), strings.Repeat("o", 240))
		s.must(err)
	}
	s.log.Line(t, waitsForTurn)
}

func TestASubscriberThatMayNotReadDoesNotWaitForATurn(t *testing.T) {
	s := newShop(t)
	s.config = amqp.NewDurableQueueConfig(testkit.NewUser(t, s.config.Connection.AmqpURI, ".*", ".*", "^$"))
	s.config.Consume.Exclusive = true

	_, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), "orders")
	if err == nil {
		t.Fatal("Subscribe has succeeded")
	}
	testkit.Says(t, err.Error(), "may not read")
}

// An orchestrator stops the old instance only when the new one is ready, which can take longer than a stall.
func TestAServiceIsReadyWhileItWaitsForItsTurn(t *testing.T) {
	s := newShop(t)
	s.config.Consume.Exclusive = true
	s.declare("orders")
	s.send("orders", 2) // one of them waits in the queue
	old := open(s, amqp.NewSubscriber)
	toOld, err := old.Subscribe(t.Context(), "orders")
	s.must(err)
	receive(s, toOld)

	app := s.service(service.Config{Lane: func(*message.Message) string { return "all" }})
	handled := make(chan string, 2)
	s.router(app).AddConsumerHandler("book", "orders", open(s, sekaliamqp.NewSubscriber), func(msg *message.Message) error {
		handled <- msg.UUID
		return nil
	})
	s.must(app.Start(t.Context()))

	if !testing.Short() {
		time.Sleep(stall.After + time.Second) // the time is under test
	}
	s.must(app.Ready())
	if n := s.log.Count("cannot consume"); n > 0 {
		t.Errorf("the wait has logged %d errors", n)
	}

	s.must(old.Close())
	receive(s, handled)
	receive(s, handled)
	s.must(app.Stop(t.Context()))
	s.awaitDepth("orders", 0)
}

func TestLanesAreRefusedOnAQuorumQueueWithAnExclusiveReader(t *testing.T) {
	s := newShop(t)
	s.config.Consume.Exclusive = true
	s.config.Queue.Arguments = client.Table{"x-queue-type": "quorum"}
	app := s.service(service.Config{Lane: func(*message.Message) string { return "all" }})
	s.router(app).AddConsumerHandler("book", "orders", open(s, sekaliamqp.NewSubscriber), func(*message.Message) error { return nil })

	s.declare("orders")
	for range 2 { // the broker admits a second one
		_, err := s.raw.Consume("orders_my_shop", "", false, true, false, false, nil)
		s.must(err)
	}
	testkit.Says(t, fmt.Sprint(app.Start(t.Context())), "spreads a lane's messages")
}
