//go:build long

package main

import (
	"context"
	"errors"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func runMiddleware(ctx context.Context, s *shop.Shop) error {
	once, wiring := attachAsInReadme(ctx, s, shop.Name)
	return errors.Join(s.RunShop(ctx, wiring), once.Close())
}

func runReader(ctx context.Context, s *shop.Shop) error {
	once, wiring := attachAsInReadme(ctx, s, "new-reader")
	return errors.Join(s.RunReader(ctx, wiring), once.Close())
}

func attachAsInReadme(ctx context.Context, s *shop.Shop, name string) (*service.App, shop.Wiring) {
	logger := watermill.NopLogger{}
	router := shop.Must(message.NewRouter(message.RouterConfig{}, logger))
	once := shop.Must(middleware.Attach(ctx, router, pginbox.Database(s.Pool(), pginbox.Config{}),
		service.Config{Name: name, Migrate: true, Keep: 30 * service.Day, Hooks: shop.Hooks}))
	s.DB = once.DB()

	config := shop.FanoutConfig(s.BrokerURL, name)
	publisher := shop.Must(sekaliamqp.NewPublisher(config, logger))

	return once, shop.Wiring{
		Router:     router,
		Once:       once.Middleware,
		Subscriber: shop.Must(sekaliamqp.NewSubscriber(config, logger)),
		Publisher:  publisher,
		Events:     once.Publisher("events", publisher),
	}
}
