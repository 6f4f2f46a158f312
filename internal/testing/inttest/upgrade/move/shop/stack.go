//go:build long

package main

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (s *shop) open(ctx context.Context) (*inbox.Inbox, *dlq.Letters) {
	box := must(pginbox.Open(ctx, s.pool, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: hooks}}))
	return box, must(dlq.Open(ctx, s.pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}}))
}

func (s *shop) runStack(ctx context.Context) error {
	box, letters := s.open(ctx)
	s.db = must(box.DB(inbox.DBConfig{Strict: true}))
	s.outbox = must(outbox.Open(ctx, s.pool, outbox.Config{KeepSent: keepSent}))
	stack := func(c middleware.Config) message.HandlerMiddleware {
		c.Outbox = s.outbox
		return must(middleware.NewStack(box, s.confirmed, middleware.StackConfig{
			Config: c, Delayer: s.outbox, Delays: delays, InPlace: time.Nanosecond,
		})).Middleware
	}

	r := must(message.NewRouter(message.RouterConfig{}, nil))
	mails := s.prefix + "mails"
	stock := stack(middleware.Config{Consumer: s.consumer, Queue: s.queue})
	for _, topic := range s.topics {
		r.AddHandler("reserve "+topic, topic, s.subscriber(topic), mails, s.outbox, s.reserve).AddMiddleware(stock)
	}
	r.AddConsumerHandler("mail", mails, s.subscriber(mails), s.mail).AddMiddleware(stack(middleware.Config{ConsumerIsHandler: true}))

	var running sync.WaitGroup
	relaying, stopRelay := context.WithCancel(context.WithoutCancel(ctx))
	running.Go(func() { check(s.outbox.Relay(relaying, faultyTarget{s})) })
	running.Go(func() { check(s.collect(ctx, letters)) })

	err := r.Run(ctx)
	stopRelay()
	running.Wait()
	box.Ended(context.WithoutCancel(ctx))

	return err
}

// faultyTarget fails while its topic has a fault.
type faultyTarget struct{ shop *shop }

func (f faultyTarget) Unwrap() middleware.Confirmed { return f.shop.confirmed }

func (f faultyTarget) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if err := f.shop.fault(ctx, topic); err != nil {
		return slices.Repeat([]error{err}, len(msgs))
	}

	return f.shop.confirmed.PublishEach(ctx, topic, msgs...)
}

func (s *shop) redrive(ctx context.Context) error {
	_, letters := s.open(ctx)
	_, err := letters.Redrive(ctx, s.confirmed, dlq.RedriveConfig{
		Filter: dlq.Filter{Queue: s.queue}, Note: dlq.Note{Who: "test", Why: "moved back"}, AcceptUnknown: true,
	})

	return err
}
