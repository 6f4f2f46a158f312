package phases

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAReplayedMessageArrivesAsTheFirstOneDid(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	t.Run("a broker that drops known IDs", func(t *testing.T) { t.Parallel(); testReplay(t, inMemory(t), true) })
	t.Run("RabbitMQ", func(t *testing.T) { t.Parallel(); testReplay(t, onRabbitMQ(testkit.NewVirtualHost(t)), true) })
}

// ofTheEvent returns the metadata without what each copy has of its own.
func ofTheEvent(metadata message.Metadata) message.Metadata {
	m := maps.Clone(metadata)
	maps.DeleteFunc(m, func(name, _ string) bool { return wire.Ours(name) || name == wire.MetadataTimestamp })

	return m
}

// testReplay replays a message to one service: as a duplicate, and after its claim is lost. With others, a second
// service reads the topic.
func testReplay(t *testing.T, on transport, others bool, change ...func(*service.Config)) {
	orders := topic("orders-" + testkit.Name(t))
	orders.Type, orders.Metadata = "placed", map[string]string{"tenant": "ä b", wire.MetadataCorrelation: "c-1"}

	r := open(t, newDatabase(t, "sqlite"), on, append(change, func(c *service.Config) {
		c.Outbox.Owner = "shop"
		c.Router.Stack.Fingerprint = func(msg *message.Message) []byte {
			all := maps.Clone(msg.Metadata)
			delete(all, wire.MetadataTimestamp)
			return inbox.Fingerprint(fmt.Append(nil, msg.UUID, map[string]string(all), msg.Payload))
		}
	})...)
	service.Handle(r.App, orders, r.record, service.Options{})
	r.start()

	var other *rig
	if others {
		other = open(t, newDatabase(t, "sqlite"), on, func(c *service.Config) { c.Name = "audit" })
		service.Handle(other.App, orders, other.record, service.Options{Concurrency: 1})
		other.start()
	}

	r.publish(orders, "o-1")
	first, sent := r.arrived(1)[0], r.sent("o-1")
	r.awaitOutcome(inbox.Processed)
	r.replay(first.delivery.Queue, sent)
	r.awaitOutcome(inbox.Duplicate)

	claim := inbox.Claim{}
	row := r.db.QueryRowContext(t.Context(), "SELECT consumer_name, message_key FROM processed_messages")
	testkit.Must(t, row.Scan(&claim.Consumer, &claim.Key))
	_, err := private.Of(r.Inbox()).Forget(t.Context(), claim, inbox.Note{Who: "ada", Why: "test"})
	testkit.Must(t, err)
	r.replay(first.delivery.Queue, sent)
	again := r.arrived(2)[1]
	if first.replayed() || !again.replayed() || again.body != first.body || again.delivery.Route != first.delivery.Route ||
		!maps.Equal(ofTheEvent(again.metadata), ofTheEvent(first.metadata)) {
		t.Errorf("it came first as\n%+v\nand then as\n%+v", first, again)
	}

	subs, err := r.store().Subscriptions(t.Context())
	if err != nil || len(subs) != 1 || subs[0].Topic != sent.Topic || subs[0].Broker != sent.Broker || subs[0].Owner != "shop" {
		t.Errorf("the subscriptions %+v (%v) do not fit %+v", subs, err, sent)
	}

	if others {
		r.publish(orders, "o-2")
		other.ran("o-1", "o-2")
		other.mu.Lock()
		defer other.mu.Unlock()
		if slices.Contains(other.outcomes, inbox.Duplicate) {
			t.Error("the replay has reached another service")
		}
	}
}

func TestRetriesAndRedrivesKeepTheMarkAndEventsDoNot(t *testing.T) {
	t.Parallel()
	r := open(t, newDatabase(t, "sqlite"), inMemory(t), func(c *service.Config) {
		c.Router.Stack.InPlace, c.Router.Stack.Delays = time.Nanosecond, []time.Duration{time.Millisecond}
	})
	service.Handle(r.App, topic("orders"), func(ctx context.Context, v string) error {
		_ = r.record(ctx, v)
		switch len(r.arrived(0)) {
		case 1:
			return errors.New("not yet")
		case 2:
			return inbox.Permanent(errors.New("no such item"))
		}
		forwarded := message.NewMessageWithContext(ctx, "", []byte(`"caused"`))
		forwarded.Metadata = maps.Clone(service.Metadata(ctx))
		return r.Outbox().Publish("shipments", forwarded)
	}, service.Options{})
	service.Handle(r.App, topic("shipments"), r.record, service.Options{})
	r.start()

	r.replay("shop:orders", lost("orders", "o-1"))
	r.until("there is a letter", func() bool { return r.count("sekali_dead_letters") == 1 })
	_, err := r.Letters().Redrive(t.Context(), port.Service{Broker: memorybroker.Name, Wait: time.Minute},
		dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	testkit.Must(t, err)

	r.ran("o-1", "o-1", "o-1", "caused")
	for _, a := range r.arrived(4) {
		if a.replayed() != (a.body == "o-1") {
			t.Errorf("%s has the metadata %v", a.body, a.metadata)
		}
	}
}

func TestAReplayWaitsForItsQueueAndTakesNoOtherRoute(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	r := open(t, newDatabase(t, "sqlite"), onRabbitMQ(url), func(c *service.Config) {
		c.Router.Topics = rabbit.TopicExchange("events", "shop")
		c.Outbox.OptionalTopics = []string{"*"}
	})
	service.Handle(r.App, topic("#"), r.record, service.Options{})
	r.start()

	r.replay("gone", lost("orders", "o-1", rabbit.MetadataExpiration, "1", wire.HeaderSendExpiration, "1"))
	r.log.Line(t, "no queue takes a topic yet")
	if n := r.queued("gone"); n != (recovery.Queued{Replayed: 1}) {
		t.Errorf("the outbox has %+v", n)
	}

	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, amqp.Table{}, "gone")
	d := testkit.Take(t, ch, "gone")
	if d.Expiration != "" || d.Headers[wire.HeaderExchange] != "events" || d.Headers[wire.HeaderRoutingKey] != "orders" {
		t.Errorf("it has the expiration %q and the headers %v", d.Expiration, d.Headers)
	}
	r.ran()
}
