//go:build long && !released

package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func (s *shop) runService(ctx context.Context) error {
	c := service.Config{
		Name: "shop", Migrate: true, KeepSent: keepSent, Hooks: hooks, Handlers: make(map[string]service.HandlerConfig),
		Lane: func(msg *message.Message) string { return msg.Metadata["lane"] },
	}
	c.AllowLoss = service.LossUnrouted | service.LossOfOrder
	c.Router.Stack.Delays = delays
	c.Router.Stack.InPlace = time.Nanosecond
	for _, topic := range s.topics {
		c.Handlers["reserve "+topic] = service.HandlerConfig{Consumer: s.consumer}
	}

	app := must(service.Open(ctx, pginbox.Database(s.pool, pginbox.Config{}), service.Watermill, c))
	s.db = app.DB()
	s.outbox = app.Outbox()
	publisher := app.Publisher("default", faultyPublisher{s.publisher, s})

	r := must(app.NewRouter(message.RouterConfig{}, nil))
	mails := s.prefix + "mails"
	for _, topic := range s.topics {
		r.AddHandler("reserve "+topic, topic, s.subscriber(topic), mails, publisher, s.reserve)
	}
	r.AddConsumerHandler("mail", mails, s.subscriber(mails), s.mail)

	var collecting sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	collecting.Go(func() {
		select {
		case <-r.Running():
			check(s.collect(ctx, app.Letters()))
		case <-ctx.Done():
		}
	})

	err := app.Run(ctx)
	stop()
	collecting.Wait()

	return errors.Join(err, app.Close())
}

// faultyPublisher fails while its topic has a fault.
type faultyPublisher struct {
	message.Publisher

	shop *shop
}

func (f faultyPublisher) Publish(topic string, msgs ...*message.Message) error {
	if err := f.shop.fault(context.Background(), topic); err != nil {
		return err
	}

	return f.Publisher.Publish(topic, msgs...)
}
