package cli

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// opened calls a constructor of watermill-amqp or sekaliamqp, and closes its result after the test.
func opened[T interface{ Close() error }](
	t *testing.T, constructor func(wamqp.Config, watermill.LoggerAdapter) (T, error), config wamqp.Config,
) T {
	t.Helper()
	made, err := constructor(config, watermill.NopLogger{})
	testkit.Must(t, err)
	t.Cleanup(func() { made.Close() })

	return made
}

func pubSubConfig(t *testing.T) wamqp.Config {
	return wamqp.NewDurablePubSubConfig(testkit.NewVirtualHost(t), wamqp.GenerateQueueNameTopicNameWithSuffix("mail"))
}

func (a *millApp) operator() caller {
	return caller{t: a.t, env: []string{"SEKALI_INBOX=" + a.dsn, "SEKALI_WHO=ada"}}
}

// statusWith waits for a status that has a text.
func (c caller) statusWith(text string) (r result) {
	testkit.Until(c.t, "status says "+text, func() bool {
		r = c.call("status")
		return strings.Contains(strings.Join(strings.Fields(r.both), " "), text)
	})

	return r
}

func TestStatusLeadsToTheEventsThatNoQueueTook(t *testing.T) {
	t.Parallel()
	config := pubSubConfig(t)
	ch := testkit.Channel(t, config.Connection.AmqpURI)
	reader := opened(t, sekaliamqp.NewSubscriber, config)
	testkit.Must(t, reader.SubscribeInitialize("orders"))
	awaitDepth := func(queue string, n int) {
		testkit.Until(t, queue+" has its events", func() bool { return testkit.Depth(t, ch, queue) == n })
	}

	settings := outbox.Config{UnroutableWait: time.Millisecond, OptionalTopics: []string{"page views"}}
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "shop", Outbox: settings})
	events := a.Publisher("events", opened(t, sekaliamqp.NewPublisher, config))
	a.start()
	c := a.operator()

	a.send(events, "orders", "a0")
	a.send(events, "page views", "v1 v2")
	c.call("status").wants(exitDone, "Healthy")
	c.call("outbox", "list").wants(exitDone, "No message is set aside")

	_, err := ch.QueueDelete("orders_mail", false, false, false)
	testkit.Must(t, err)
	a.send(events, "orders", "a1 a2 a3")
	c.call("status").wants(exitLeft, "no queue has taken 3 messages", "without a retry")

	testkit.Must(t, reader.SubscribeInitialize("orders"))
	awaitDepth("orders_mail", 3)
	a.awaitRows("sekali_outbox_aside", 0)
	if out := c.call("status").wants(exitDone, "Healthy").both; strings.Contains(out, "notice") {
		t.Errorf("a notice is left:\n%s", out)
	}
}

// reversing is a marshaler that cannot read anything while it is broken.
type reversing struct {
	wamqp.DefaultMarshaler

	broken *atomic.Bool
}

func (m reversing) Unmarshal(d amqp.Delivery) (*message.Message, error) {
	if m.broken.Load() {
		return nil, errors.New("unknown cipher")
	}

	return message.NewMessage(d.MessageId, []byte{d.Body[1], d.Body[0]}), nil
}

func TestTheRedriveOfAnUnreadableMessagePassesItsMarshaler(t *testing.T) {
	t.Parallel()
	config := pubSubConfig(t)
	broken := new(atomic.Bool)
	broken.Store(true)
	config.Marshaler = reversing{broken: broken}
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "shop", Lane: service.NoLane})
	a.handle("mail", "orders", opened(t, sekaliamqp.NewSubscriber, config), a.write)
	a.start()
	c := a.operator()

	ch := testkit.Channel(t, config.Connection.AmqpURI)
	for range 2 { // a copy
		testkit.Must(t, ch.Publish("orders", "", false, false, amqp.Publishing{
			MessageId: "7", Body: []byte("1a"), Headers: amqp.Table{"authorization": "Bearer hunter2hunter2"},
		}))
	}
	a.awaitRows("sekali_dead_letters", 2)
	shown := c.call("dlq", "show", "1").wants(exitDone, "the Marshaler cannot read the message", "unknown cipher", "1a")
	if len(shown.both) > 2500 || strings.Contains(shown.both, "hunter2") {
		t.Errorf("the letter shows its raw headers:\n%s", shown.both)
	}

	c.call("dlq", "redrive", "1", "--why", "too early") // its exit status says whether the letter is back by then
	a.awaitRows("sekali_dead_letters WHERE state = 'waiting' AND redrives = 1", 1)

	broken.Store(false)
	c.call("dlq", "redrive", "1", "2", "--why", "fixed").wants(exitDone)
	a.awaitRows("processed_messages", 3) // of the two stand-ins, and of the message
	a.wantEffects("a1")
}

func TestAnEventDoesNotLeaveThroughAnotherServicesPublisherOfTheSameName(t *testing.T) {
	t.Parallel()
	dsn := places[0].dsn(t)
	shop := newMillApp(t, dsn, service.Config{Name: "shop"})
	shop.Publisher("events", opened(t, sekaliamqp.NewPublisher, pubSubConfig(t)))
	shop.start()

	config := pubSubConfig(t)
	testkit.Must(t, opened(t, sekaliamqp.NewSubscriber, config).SubscribeInitialize("paid"))
	billing := newMillApp(t, dsn, service.Config{Name: "billing"})
	events := billing.Publisher("events", opened(t, sekaliamqp.NewPublisher, config))
	testkit.Must(t, billing.InTx(t.Context(), func(ctx context.Context) error {
		return events.Publish("paid", message.NewMessageWithContext(ctx, "1", nil))
	}))

	shop.awaitRows("sekali_outbox_aside", 1)
	shop.operator().call("outbox", "show", "1").wants(exitDone, `service "billing" wrote it`, "Outbox.Owner", "Outbox.SharesWith")
}

func TestStatusNamesAMiddlewareThatDropsMessages(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "shop"})
	pubSub := newGoChannel()
	a.handle("mail", "orders", pubSub, a.write)
	a.router.AddMiddleware(func(message.HandlerFunc) message.HandlerFunc {
		return func(*message.Message) ([]*message.Message, error) { return nil, nil }
	})
	a.start()

	testkit.Must(t, pubSub.Publish("orders", message.NewMessage("1", nil)))
	a.operator().statusWith("mail: a middleware has dropped a message")
}
