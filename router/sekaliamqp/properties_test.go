package sekaliamqp_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// produce sends to the topic "orders" as a producer without Watermill does.
func (s *shop) produce(all ...client.Publishing) {
	for _, p := range all {
		s.must(s.raw.Publish("orders", "", false, false, p))
	}
}

func (s *shop) awaitRows(table string, n int) {
	s.Helper()
	testkit.Until(s, fmt.Sprintf("%s has %d rows", table, n), func() bool { return s.rows(table) == n })
}

// stock starts a service whose handler "stock" reads the topic "orders".
func (s *shop) stock(c service.Config, handle message.NoPublishHandlerFunc) {
	app := s.service(c)
	s.router(app).AddConsumerHandler("stock", "orders", open(s, sekaliamqp.NewSubscriber), handle)
	s.must(app.Start(s.Context()))
}

func succeed(*message.Message) error { return nil }

func TestMessagesThatDifferOnlyInTheirAMQPTypeConflict(t *testing.T) {
	s := newShop(t)
	s.stock(service.Config{Lane: service.NoLane}, succeed)

	id := client.Table{amqp.DefaultMessageUUIDHeaderKey: "1"}
	placed := client.Publishing{Headers: id, Type: "placed", Body: []byte("{}")}
	s.produce(placed, placed, client.Publishing{Headers: id, Type: "paid", Body: placed.Body})
	s.produce(client.Publishing{Headers: client.Table{amqp.DefaultMessageUUIDHeaderKey: "last"}})

	s.awaitRows("processed_messages", 2)
	s.awaitRows("sekali_dead_letters", 1)
}

func TestTheAMQPPropertiesCountInAStoredRetry(t *testing.T) {
	s := newShop(t)
	runs := make(chan *message.Message, 10)
	s.stock(service.Config{Lane: service.NoLane}, func(msg *message.Message) error {
		runs <- msg
		if inbox.Attempt(msg.Context()) == 1 {
			return inbox.RetryAfter(errors.New("not yet"), time.Second)
		}
		return nil
	})

	placed := client.Publishing{MessageId: "7", Type: "placed"}
	s.produce(placed)
	if first := receive(s, runs); len(first.Metadata) != 0 {
		t.Errorf("the handler sees the metadata %v", first.Metadata)
	}
	s.awaitRows("processed_messages", 1)

	s.produce(placed, client.Publishing{MessageId: "7", Type: "paid"})
	s.awaitRows("sekali_dead_letters", 1)
	if len(runs) != 1 {
		t.Errorf("the message ran %d more times, want 1", len(runs))
	}
}

// watermill-amqp's subscriber reads no property, so its claims are those of a release that reads none.
func TestAClaimThatWasMadeWithoutThePropertiesStillMatches(t *testing.T) {
	s := newShop(t)
	s.declare("orders")
	app := s.service(service.Config{}) // for its inbox
	rule, err := inbox.ParseKey("header:amqp-type, message-id, json:/id")
	s.must(err)
	allOfIt := func(msg *message.Message) []byte {
		return inbox.Fingerprint(fmt.Append(nil, msg.UUID, slices.Sorted(maps.Keys(msg.Metadata)), msg.Payload))
	}
	idempotent, err := stack.NewIdempotent(app.Inbox(), middleware.Config{Consumer: "stock", Key: rule, Fingerprint: allOfIt})
	s.must(err)

	runs := make(chan string, 10)
	handle := idempotent.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		runs <- string(msg.Payload)
		return nil, nil
	})
	// consume passes messages through a subscriber, and returns their results.
	consume := func(subscriber message.Subscriber, all ...client.Publishing) (errs []error) {
		results := make(chan error, 10)
		router := message.NewDefaultRouter(watermill.NopLogger{})
		router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
			_, err := handle(msg)
			msg.Ack()
			results <- err
			return nil
		})
		stop := testkit.Run(t, router.Run, nil)
		defer stop()
		s.produce(all...)
		for range all {
			errs = append(errs, receive(s, results))
		}
		return errs
	}

	old := []client.Publishing{
		{MessageId: "1", Type: "placed", Body: []byte(`{"id":"by body"}`), Headers: client.Table{"tenant": "a"}},
		{MessageId: "2", Type: "placed", Body: []byte(`{}`), Headers: client.Table{amqp.DefaultMessageUUIDHeaderKey: "by UUID"}},
	}
	s.must(errors.Join(consume(open(s, amqp.NewSubscriber), old...)...))

	onlyID := client.Publishing{MessageId: "3", Type: "placed", Body: []byte(`{}`)}
	otherType := onlyID
	otherType.Type = "paid"
	errs := consume(open(s, sekaliamqp.NewSubscriber), old[0], old[1], onlyID, onlyID, otherType)
	s.must(errors.Join(errs[:4]...))
	if !errors.Is(errs[4], inbox.ErrConflict) || len(runs) != 3 {
		t.Errorf("another type has the result %v, and %d messages ran; want a conflict, and 3", errs[4], len(runs))
	}

	otherBody := onlyID
	otherBody.Body = []byte(`{"a":1}`)
	errs = consume(open(s, sekaliamqp.NewSubscriber), otherBody)
	testkit.Says(t, fmt.Sprint(errs[0]), "middleware.Config.Fingerprint covers")
}
