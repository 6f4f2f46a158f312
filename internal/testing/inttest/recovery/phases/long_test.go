//go:build long

package phases

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func onURL(url string, pubSub bool) transport {
	return func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		c.PubSub = pubSub
		return service.Open(ctx, db, url, c)
	}
}

// sharedChannel is one Pub/Sub for several services.
type sharedChannel struct{ *gochannel.GoChannel }

func (sharedChannel) Close() error { return nil }

func onPubSub(t *testing.T) transport {
	channel := sharedChannel{gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)}
	subscribe := func(pubsub.Subscription) (message.Subscriber, error) { return new(channel), nil }

	return func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		b, err := pubsub.New(channel, subscribe, pubsub.Config{Name: "channel", Service: c.Name})
		testkit.Must(t, err)
		t.Cleanup(func() { testkit.Must(t, b.Close()) })
		return service.OpenOn(ctx, db, b, c)
	}
}

func TestReplayAndDeferralOnEachBroker(t *testing.T) {
	t.Parallel()
	exchange := func(c *service.Config) { c.Router.Topics = rabbit.TopicExchange("events", c.Name) }
	for name, b := range map[string]struct {
		on     func(t *testing.T) transport
		others bool
		change func(*service.Config)
	}{
		"RabbitMQ, queues":           {on: func(t *testing.T) transport { return onURL(testkit.NewVirtualHost(t), false) }},
		"RabbitMQ, PubSub":           {on: func(t *testing.T) transport { return onURL(testkit.NewVirtualHost(t), true) }, others: true},
		"RabbitMQ, topic exchange":   {on: func(t *testing.T) transport { return onRabbitMQ(testkit.NewVirtualHost(t)) }, change: exchange},
		"ActiveMQ, queues":           {on: func(t *testing.T) transport { return onURL(testkit.ActiveMQURL(t), false) }},
		"ActiveMQ, PubSub":           {on: func(t *testing.T) transport { return onURL(testkit.ActiveMQURL(t), true) }, others: true},
		"Watermill":                  {on: onPubSub, others: true},
		"in process":                 {on: func(*testing.T) transport { return onURL(service.InProcess, false) }},
		"in process, topic exchange": {on: func(*testing.T) transport { return onURL(service.InProcess, false) }, change: exchange},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var change []func(*service.Config)
			if b.change != nil {
				change = append(change, b.change)
			}
			t.Run("replay", func(t *testing.T) { testReplay(t, b.on(t), b.others, change...) })
			t.Run("deferral", func(t *testing.T) { testDeferral(t, newDatabase(t, "sqlite"), b.on(t), change...) })
		})
	}
}
