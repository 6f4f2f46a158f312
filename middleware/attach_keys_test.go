package middleware_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// stockConfig is a configuration that the start accepts for watermill-amqp's own subscriber.
func (s *shop) stockConfig(handler string) amqp.Config {
	c := s.config(handler)
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)

	return c
}

func TestTheMessageIDOfTheBrokerIsTheKey(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	handle := func(msg *message.Message) error {
		if _, visible := msg.Metadata[wire.PropertyMessageID]; visible {
			t.Error("the handler sees the message ID, and could copy it to an event")
		}
		return in.write(msg)
	}
	in.handle("own", "orders", handle)
	in.router.AddConsumerHandler("stock", "orders", open(s, amqp.NewSubscriber, s.stockConfig("stock")), handle)
	in.start()

	for _, id := range []string{"1", "1", "2"} {
		s.publish("orders", client.Publishing{MessageId: id, Body: []byte(id), Headers: client.Table{"tenant": "a"}})
	}
	s.awaitRows("effects WHERE id = '2'", 2)

	s.wantBooks("own 1, own 2, stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestACorrelationIDIsAKeyOnlyByChoice(t *testing.T) {
	s := newShop(t)
	release := func(key string) *instance {
		in := s.asInTheREADME(service.Config{Handlers: map[string]service.HandlerConfig{"stock": {Options: service.Options{Key: key}}}})
		c := s.config("stock")
		c.Marshaler = amqp.CorrelatingMarshaler{}
		in.router.AddConsumerHandler("stock", "orders", open(s, sekaliamqp.NewSubscriber, c), in.write)
		return in
	}

	const byMessageID = "header:event_id, header:sekali_amqp_message_id"
	release("").wantRefusal("CorrelatingMarshaler", byMessageID)
	release(byMessageID).start()

	for _, id := range []string{"1", "2", "2"} {
		s.publish("orders", client.Publishing{MessageId: id, CorrelationId: "conversation", Body: []byte("add")})
	}
	s.publish("orders", client.Publishing{MessageId: "3", CorrelationId: "conversation", Body: []byte("last")})
	s.awaitEffect("last")
	s.wantBooks("stock add, stock add, stock last")
}

func TestHandlersThatCompeteForAQueueShareTheirClaimsOrAreRefused(t *testing.T) {
	s := newShop(t)
	release := func(c service.Config) *instance {
		in := s.asInTheREADME(c)
		for i, topic := range []string{"placed", "paid"} {
			shared := amqp.NewDurableTopicConfig(s.url+strings.Repeat("?heartbeat=5", i), "events", "shop")
			in.router.AddConsumerHandler(topic, topic, open(s, sekaliamqp.NewSubscriber, shared), in.write)
		}
		return in
	}

	release(service.Config{}).wantRefusal("compete for one queue", "one Consumer")
	release(service.Config{Handlers: map[string]service.HandlerConfig{"placed": {Consumer: "paid"}}}).start()

	for range 4 {
		s.must(s.raw.PublishWithContext(t.Context(), "", "shop", false, false, client.Publishing{MessageId: "1", Body: []byte("1")}))
	}
	s.awaitEffect("1")
	s.awaitDepth("shop", 0)
	s.awaitRows("effects", 1)
}

func TestARenamedHandlerIsRefusedUntilItHasItsClaims(t *testing.T) {
	s := newShop(t)
	release := func(name string, c service.Config) *instance {
		in := s.asInTheREADME(c)
		in.router.AddConsumerHandler(name, "orders", in.subscriber("shop"), in.write)
		return in
	}

	stop := release("sell", service.Config{}).start()
	s.send("orders", "1")
	s.awaitEffect("1")
	stop()

	release("tickets", service.Config{}).wantRefusal(`["tickets"] are new`, `["sell"] have no handler`)
	release("tickets", service.Config{Handlers: map[string]service.HandlerConfig{"tickets": {Consumer: "sell"}}}).start()
	s.send("orders", "1", "2")
	s.awaitEffect("2")
	s.wantBooks("sell 1, tickets 2")
}

func TestAFurtherHandlerOrAnotherTopicNeedsNoDeclaration(t *testing.T) {
	s := newShop(t)
	first := s.asInTheREADME(service.Config{})
	first.handle("stock", "orders", first.write)
	stop := first.start()
	s.send("orders", "1")
	s.awaitEffect("1")
	stop()

	second := s.asInTheREADME(service.Config{})
	second.handle("stock", "orders.v2", second.write)
	second.handle("mail", "orders.v2", second.write)
	second.start()
	s.send("orders.v2", "1", "2")
	s.awaitRows("effects WHERE id = '2'", 2)

	s.wantBooks("mail 1, mail 2, stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestEachInstanceGetsEachMessageOfItsOwnQueue(t *testing.T) {
	declared := map[string]service.HandlerConfig{"cache": {EveryInstance: true}}
	for name, c := range map[string]struct {
		queue    func(*amqp.QueueConfig)
		refusal  string
		handlers map[string]service.HandlerConfig
	}{
		"exclusive":    {queue: func(q *amqp.QueueConfig) { q.Exclusive = true }},
		"auto-deleted": {queue: func(q *amqp.QueueConfig) { q.AutoDelete = true }, refusal: "deleted with", handlers: declared},
		"durable":      {queue: func(*amqp.QueueConfig) {}, refusal: `"prices_a"`, handlers: declared},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			results := make(chan error, 10)
			instanceOn := func(host string, handlers map[string]service.HandlerConfig) *instance {
				in := s.asInTheREADME(service.Config{Handlers: handlers})
				config := s.config(host)
				c.queue(&config.Queue)
				in.router.AddConsumerHandler("cache", "prices", open(s, sekaliamqp.NewSubscriber, config), func(msg *message.Message) error {
					s.must(in.DB().QueryRowContext(msg.Context(), "SELECT count(*) FROM effects").Scan(new(int)))
					results <- in.write(msg)
					return nil
				})
				return in
			}

			if name == "durable" { // only a second queue shows what the first one is for
				instanceOn("a", nil).start()()
			}
			if c.refusal != "" {
				instanceOn("b", nil).wantRefusal(c.refusal, "EveryInstance")
			}
			instanceOn("a", c.handlers).start()
			instanceOn("b", c.handlers).start()

			s.send("prices", "1", "2")
			for range 4 {
				testkit.Says(t, fmt.Sprint(receive(s, results)), "every instance runs this handler")
			}
			s.wantBooks("")
		})
	}
}

func TestAHandlerMayLeaveItsQueueAfterADeclaration(t *testing.T) {
	s := newShop(t)
	release := func(queue string, c service.Config) *instance {
		in := s.asInTheREADME(c)
		in.router.AddConsumerHandler("stock", "orders", open(s, amqp.NewSubscriber, s.stockConfig(queue)), in.write)
		return in
	}

	release("old", service.Config{}).start()()
	release("new", service.Config{}).wantRefusal(`"orders_old"`, "Config.Alongside")
	release("new", service.Config{Alongside: []string{"orders_old"}}).start()()
	release("old", service.Config{}).start()() // a rollback
}

func TestTheKeyComesFromTheMessageThatReachesTheMark(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{}, around(func(msg *message.Message, next func() error) error {
		id, _, _ := strings.Cut(msg.UUID, "/")
		msg.Metadata.Set("event_id", id)
		msg.Payload = []byte(id)
		return next()
	}))
	in.handle("stock", "orders", in.write)
	in.start()

	s.send("orders", "1/first", "1/again", "2/first")
	s.awaitEffect("2")
	s.wantBooks("stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestNewIdempotentNamesAttachForAnSQLStore(t *testing.T) {
	t.Parallel()
	_, err := middleware.NewIdempotent(newWorld(t).box, middleware.Config{})
	testkit.Says(t, fmt.Sprint(err), "middleware.Attach")
}
