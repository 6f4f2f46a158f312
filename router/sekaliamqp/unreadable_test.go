package sekaliamqp_test

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// sealed reads the bodies that begin with "#". It needs the typed header "version", and the routing key.
type sealed struct {
	amqp.DefaultMarshaler

	failure *atomic.Pointer[error] // for version 2
}

func (m sealed) Unmarshal(d client.Delivery) (*message.Message, error) {
	version, typed := d.Headers["version"].(int16)
	if !typed || d.RoutingKey != "eu" {
		return nil, errors.New("the delivery has changed")
	}
	if failure := m.failure.Load(); failure != nil && version == 2 {
		return nil, *failure
	}

	return message.NewMessage(d.MessageId, d.Body[1:]), nil
}

// The redrive of such a letter is tested with the CLI.
func TestAnUnreadableMessageHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		queueType string
		failure   error
		letters   int
	}{
		"classic": {"classic", errors.New("unknown version"), 1},
		"quorum":  {"quorum", errors.New("unknown version"), 1},
		"outage":  {"quorum", &net.OpError{Op: "dial", Err: errors.New("the key server is unavailable")}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			failure := new(atomic.Pointer[error])
			failure.Store(&c.failure)
			s.config.Marshaler = sealed{failure: failure}
			s.config.Queue.Arguments = client.Table{"x-queue-type": c.queueType}
			s.declare("orders")
			for i, version := range []int16{2, 1, 1, 1, 1, 1} {
				s.must(s.raw.Publish("orders", "eu", false, false, client.Publishing{
					MessageId: fmt.Sprint(i), Body: fmt.Append(nil, "#", i), Headers: client.Table{"version": version},
				}))
			}

			config := service.Config{Lane: service.NoLane}
			config.Router.Stack.InPlace = time.Nanosecond
			config.Router.Stack.MaxAttempts = 10_000
			config.Router.Stack.Delays = []time.Duration{100 * time.Millisecond}
			app := s.service(config)
			router := s.router(app)
			router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
				msg.Payload = append(msg.Payload, '!')
			}))
			var mu sync.Mutex
			var handled []string
			router.AddConsumerHandler("book", "orders", open(s, sekaliamqp.NewSubscriber), func(msg *message.Message) error {
				mu.Lock()
				defer mu.Unlock()
				handled = append(handled, string(msg.Payload))
				return nil
			})
			awaitHandled := func(want ...string) {
				testkit.Until(t, fmt.Sprint("the handler has got ", want), func() bool {
					mu.Lock()
					defer mu.Unlock()
					return slices.Equal(handled, want)
				})
			}
			s.must(app.Start(t.Context()))
			awaitHandled("1!", "2!", "3!", "4!", "5!")

			if c.letters == 0 {
				failure.Store(nil)
				awaitHandled("1!", "2!", "3!", "4!", "5!", "0!")
			}
			testkit.Until(t, "the letters are stored", func() bool {
				return testkit.Count(t, s.db, "SELECT count(*) FROM sekali_dead_letters WHERE body = '#0'") == c.letters
			})
			s.must(app.Stop(t.Context()))
			s.awaitDepth("orders", 0)
		})
	}
}

func TestAnAlteredMessageIsADeadLetterAlthoughTheMarshalerReadsNoHeaders(t *testing.T) {
	s := newShop(t)
	s.config.Marshaler = sealed{failure: new(atomic.Pointer[error])}
	s.declare("orders")
	for i, ids := range [][]any{slices.Repeat([]any{true}, 9000), {true}} {
		s.must(s.raw.Publish("orders", "eu", false, false, client.Publishing{
			MessageId: fmt.Sprint(i), Body: fmt.Append(nil, "#", i), Headers: client.Table{"version": int16(1), "ids": ids},
		}))
	}

	app := s.service(service.Config{Lane: service.NoLane})
	handled := make(chan string, 2)
	s.router(app).AddConsumerHandler("book", "orders", open(s, sekaliamqp.NewSubscriber), func(msg *message.Message) error {
		handled <- msg.UUID
		return nil
	})
	s.must(app.Start(t.Context()))

	if first := <-handled; first != "1" {
		t.Fatalf("the handler has got message %s", first)
	}
	s.log.Line(t, "dead letter", "ids", "turned into bytes")
	s.must(app.Stop(t.Context()))
}
