package cli

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// lossyPublisher confirms messages, and drops them while lost is set.
type lossyPublisher struct {
	message.Publisher

	lost atomic.Bool
}

func (p *lossyPublisher) Publish(topic string, msgs ...*message.Message) error {
	if p.lost.Load() {
		return nil
	}
	return p.Publisher.Publish(topic, msgs...)
}

// millPair is a producer with two brokers, and a consumer of two topics on the broker "eu".
type millPair struct {
	orders, stock *millApp
	eu, us        message.Publisher
	broker        *lossyPublisher
	lane          func(*message.Message) string
	stopStock     func()
}

func newMillPair(t *testing.T, lane func(*message.Message) string) *millPair {
	t.Helper()
	pubSub := newGoChannel()
	p := &millPair{broker: &lossyPublisher{Publisher: pubSub}, lane: lane}
	p.orders = newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "orders"})
	p.eu = p.orders.Publisher("eu", p.broker)
	p.us = p.orders.Publisher("us", newGoChannel())
	p.openStock(places[0].dsn(t), pubSub)
	p.stopStock = p.stock.start()
	p.orders.start()

	return p
}

type entityKey struct{}

// laneInContext reads a value that only the subscriber provides, as Kafka's key is.
func laneInContext(msg *message.Message) string {
	key, _ := msg.Context().Value(entityKey{}).(string)
	return cmp.Or(key, msg.UUID)
}

func laneInBody(msg *message.Message) string { return string(msg.Payload[:1]) }

func (p *millPair) openStock(dsn string, from message.Subscriber) {
	c := service.Config{Name: "stock", Lane: p.lane, Handlers: map[string]service.HandlerConfig{"return": {Consumer: "reserve"}}}
	c.Router.Concurrency = 4
	p.stock = newMillApp(p.orders.t, dsn, c)
	p.stock.handle("reserve", "orders", from, p.stock.write)
	p.stock.handle("return", "returns", from, p.stock.write)
	p.stock.router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		if len(msg.Payload) > 0 {
			msg.SetContext(context.WithValue(msg.Context(), entityKey{}, laneInBody(msg)))
		}
	}))
}

func (p *millPair) typed(command string) result {
	env := []string{"SEKALI_INBOX_ORDERS=" + p.orders.dsn, "SEKALI_INBOX_STOCK=" + p.stock.dsn, "SEKALI_WHO=ada"}
	return caller{t: p.orders.t, env: env}.typed(command)
}

func TestAReplayKeepsTheLanesOfAWatermillApplication(t *testing.T) {
	t.Parallel()
	for name, lane := range map[string]func(*message.Message) string{"context": laneInContext, "body": laneInBody} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newMillPair(t, lane)
			p.broker.lost.Store(true)
			p.orders.send(p.eu, "orders", "a1! a2")
			p.orders.send(p.eu, "returns", "a3")

			p.typed("replay reserve --intact --why lost --yes").wants(exitDone, "3 messages")
			if !t.Failed() {
				p.stock.awaitRows("effects", 3)
			}
			p.stock.wantEffects("a1! a2 a3")
		})
	}
}

func TestAReplayAsksWhichWatermillPublishersAConsumerReads(t *testing.T) {
	t.Parallel()
	p := newMillPair(t, laneInBody)
	p.orders.send(p.eu, "returns", "a1 a-both")
	p.orders.send(p.us, "returns", "a-both u1")
	p.broker.lost.Store(true)
	p.orders.send(p.eu, "returns", "a2")

	p.typed("reconcile").wants(exitDone, `never received "returns" from publisher "us" of orders`)
	p.typed("recover --lost-broker --dry-run").wants(exitFailed, "--skip publishers", "--skip unread")
	p.typed("recover --lost-broker --dry-run --skip publishers").wants(exitDone, "lack 2 messages")
	p.typed("recover --lost-broker --dry-run --skip unread").wants(exitDone, "lack 1 message")

	const replay = "replay reserve --intact --why lost --yes"
	p.typed(replay).wants(exitFailed, "--from orders/us")
	p.typed(replay+" --from orders --since 2020-01-01T00:00:00Z").wants(exitFailed, "--from orders/us")
	p.typed(replay+" --from orders/eu").wants(exitDone, "1 message")
	p.stock.awaitRows("effects", 3)
	p.stock.wantEffects("a1 a-both a2")
}

func TestAHandlerThatForwardsToAnotherBrokerGetsNoReplayOfItsOutput(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "bridge"})
	from := newGoChannel()
	to := a.Publisher("far", newGoChannel())
	a.handle("forward", "orders", from, func(msg *message.Message) error {
		return to.Publish("orders", message.NewMessageWithContext(msg.Context(), "forwarded", msg.Payload))
	})
	a.start()
	testkit.Must(t, from.Publish("orders", message.NewMessage("a1", []byte("a1"))))
	a.awaitRows("sekali_sent", 1)

	c := caller{t: t, env: []string{"SEKALI_INBOX_BRIDGE=" + a.dsn}}
	c.typed("recover --lost-broker --dry-run").wants(exitFailed, `publisher "far"`)
	c.typed("recover --lost-broker --dry-run --skip unread").wants(exitDone, "lack 0 messages")
}

func TestARestoredWatermillApplicationGetsItsOwnMessagesInOrder(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	p := newMillPair(t, laneInContext)
	p.orders.send(p.eu, "returns", "a0")
	p.stopStock()
	backup := p.stock.backUp()
	p.broker.lost.Store(true)
	p.orders.send(p.eu, "returns", "a1! a2 a3")
	p.orders.send(p.us, "returns", "u1")

	p.openStock(backup, newGoChannel())
	p.recover("--skip unread").wants(exitDone, "3 messages replayed")
	p.stock.wantEffects("a0 a1! a2 a3")
}

// recover starts the restored consumer when the command allows that.
func (p *millPair) recover(flags string) result {
	t := p.stock.t
	ended := make(chan result, 1)
	go func() { ended <- p.typed("recover stock --why restored --yes " + flags) }()
	testkit.Until(t, "the service may start", func() bool {
		return len(ended) > 0 || testkit.Count(t, p.stock.db, "SELECT count(*) FROM sekali_restores WHERE phase = 'replay'") > 0
	})
	p.stock.start()

	return <-ended
}

func TestALongBatchOfAWatermillHandlerThatPublishesIsNoEndlessChain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	p := newMillPair(t, laneInBody)
	p.stopStock()
	p.broker.lost.Store(true)
	open := func(dsn string) {
		pubSub := newGoChannel()
		p.openStock(dsn, pubSub)
		p.stock.handle("note", "copied", pubSub, p.stock.write)
		p.stock.router.AddHandler("copy", "imports", pubSub, "copied", pubSub, func(msg *message.Message) ([]*message.Message, error) {
			return []*message.Message{message.NewMessage("copy", msg.Payload)}, nil
		})
	}
	open(p.stock.dsn)
	stop := p.stock.start()
	stop()

	var all []string
	for i := range 105 {
		all = append(all, "a"+strconv.Itoa(i))
	}
	p.orders.send(p.eu, "imports", strings.Join(all, " "))
	testkit.Exec(t, p.orders.db, "UPDATE sekali_sent SET sent_at = (SELECT max(sent_at) FROM sekali_sent)") // one batch

	open(p.stock.backUp())
	p.recover("").wants(exitDone, "210 messages replayed")
	p.stock.wantEffects(strings.Join(all, " "))
}
