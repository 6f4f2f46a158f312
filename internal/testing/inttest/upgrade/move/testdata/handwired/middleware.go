//go:build long

package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func runMiddleware(ctx context.Context, s *shop.Shop) error {
	return s.RunShop(ctx, openMiddleware(ctx, s, shop.Name))
}

func runReader(ctx context.Context, s *shop.Shop) error {
	return s.RunReader(ctx, openMiddleware(ctx, s, "old-reader"))
}

// openMiddleware has the lines of the release's README, on watermill-amqp with its default settings.
func openMiddleware(ctx context.Context, s *shop.Shop, service string) shop.Wiring {
	logger := watermill.NopLogger{}
	config := shop.FanoutConfig(s.BrokerURL, service)
	publisher := stalling{shop.Must(amqp.NewPublisher(config, logger))}

	box := shop.Must(middleware.Open(ctx, pginbox.Database(s.Pool(), pginbox.Config{Service: service, Hooks: shop.Hooks})))
	once := shop.Must(middleware.NewIdempotent(box, middleware.Config{}))
	s.DB = once.DB()

	return shop.Wiring{
		Router:     shop.Must(message.NewRouter(message.RouterConfig{}, logger)),
		Once:       once.Middleware,
		Subscriber: shop.Must(amqp.NewSubscriber(config, logger)),
		Publisher:  publisher,
		Events:     once.Publisher("events", publisher),
	}
}

// stalling never sends an order's event to the topic with which the order's ID begins. So the test can kill the process
// between a commit and its publish.
type stalling struct{ message.Publisher }

// Publish implements message.Publisher.
func (p stalling) Publish(topic string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		if strings.HasPrefix(string(msg.Payload), topic+"-") {
			fmt.Printf("stalled %s.\n", msg.Payload)
			select {}
		}
	}

	return p.Publisher.Publish(topic, msgs...)
}
