package pubsub

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

// The waits between attempts to subscribe.
const (
	subscribeFirst = 100 * time.Millisecond
	subscribeLimit = 5 * time.Second
)

// Subscriber implements broker.Broker. A subscription to a topic also has the retries and redrives of its queue.
func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	return pump.New(b.lifetime, c, b.config.Logger, func(starting context.Context, name string, feed *pump.Feed) (func(), error) {
		readers := b.readers(name, c, feed)
		if len(readers) == 0 {
			return nil, errors.ErrUnsupported
		}

		links := make([]*link, len(readers))
		for i, r := range readers {
			var err error
			if links[i], err = r.connect(starting, true); err != nil {
				for _, l := range links[:i] {
					l.close()
				}
				return nil, err
			}
		}

		return func() {
			var running sync.WaitGroup
			for i, r := range readers {
				running.Go(func() { r.run(links[i]) })
			}
			running.Wait()
		}, nil
	}), nil
}

// reader passes the messages of one Watermill topic to a feed.
type reader struct {
	broker       *Broker
	subscription Subscription
	delivery     broker.Delivery
	feed         *pump.Feed
	intake       *intake.Reader
}

func (b *Broker) readers(name string, c broker.SubscriberConfig, feed *pump.Feed) (readers []*reader) {
	concurrency := max(1, c.Concurrency)
	inner := concurrency
	if c.OrderBy != nil {
		inner = 1
	}

	d := broker.Delivery{Broker: b.config.Name, Queue: name}
	add := func(topic, group string) {
		r := &reader{broker: b, subscription: Subscription{topic, group, inner}, delivery: d, feed: feed}
		r.intake = intake.NewReader(feed, concurrency, r.item, b.config.Logger)
		readers = append(readers, r)
	}
	if !c.Queues {
		d.Queue, d.Route = b.Queue(name), name
		add(name, PrivateName(d.Queue))
	}
	if b.config.Queues != InDatabase {
		add(PrivateName(d.Queue), PrivateName(d.Queue)+portable.OwnGroup)
	}

	return readers
}

// run reads until the feed stops, and replaces each subscription that ends before.
func (r *reader) run(l *link) {
	defer r.broker.health.subscribed(r, nil)

	stopping, waits := r.feed.Stopping, backoff.New(subscribeFirst, subscribeLimit)
	for {
		began := time.Now()
		r.intake.Read(stopping, l.Subscription)
		if stopping.Err() != nil {
			l.close()
			return
		}

		r.report(errors.New("the subscription has ended"))
		l.Cancel() // its messages can no longer be acked
		l.close()

		if time.Since(began) > subscribeLimit {
			waits.Reset()
		}
		if backoff.Sleep(stopping, waits.Next()) != nil {
			return
		}

		var err error
		if l, err = r.connect(stopping, false); err != nil {
			return
		}
		r.broker.health.subscribed(r, nil)
		r.broker.config.Logger.Info("subscribed again", "topic", r.subscription.Topic, "queue", r.delivery.Queue)
	}
}

func (r *reader) report(err error) {
	r.broker.health.subscribed(r, fmt.Errorf("queue %q does not read topic %q: %w", r.delivery.Queue, r.subscription.Topic, err))
	r.broker.config.Logger.Warn("cannot read a topic, trying again", "topic", r.subscription.Topic, "queue", r.delivery.Queue, "err", err)
}

// connect tries until ctx ends. At the start, a refusal ends it, too.
func (r *reader) connect(ctx context.Context, start bool) (l *link, err error) {
	err = backoff.Retry(ctx, subscribeFirst, subscribeLimit, func() (err error) {
		if l, err = r.newLink(ctx); err == nil {
			return nil
		}

		err = r.broker.classify(err)
		switch {
		case ctx.Err() != nil:
		case !start:
			r.report(err)
		case broker.ResultOf(err) == broker.Refused:
			return backoff.Permanent(err)
		}

		return err
	})

	return l, err
}

func (r *reader) item(msg *message.Message) pump.Item {
	return pump.Item{Message: portable.Unpack(msg), Delivery: r.delivery}
}
