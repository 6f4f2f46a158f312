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
	taken        chan struct{} // has one entry for each message in the feed
	late         lateAcks
}

func (b *Broker) readers(name string, c broker.SubscriberConfig, feed *pump.Feed) (readers []*reader) {
	concurrency := max(1, c.Concurrency)
	inner := concurrency
	if c.OrderBy != nil {
		inner = 1
	}

	d := broker.Delivery{Broker: b.config.Name, Queue: name}
	add := func(topic, group string) {
		readers = append(readers, &reader{
			broker: b, subscription: Subscription{topic, group, inner}, delivery: d, feed: feed,
			taken: make(chan struct{}, concurrency),
		})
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
		r.read(l)
		if stopping.Err() != nil {
			l.close()
			return
		}

		r.report(errors.New("the subscription has ended"))
		l.cancel() // its messages can no longer be acked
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
func (r *reader) connect(ctx context.Context, start bool) (*link, error) {
	var last error
	for waits := backoff.New(subscribeFirst, subscribeLimit); ; {
		l, err := r.newLink(ctx)
		if err == nil {
			return l, nil
		}

		switch err = r.broker.classify(err); {
		case ctx.Err() != nil:
			return nil, errors.Join(last, err)
		case !start:
			r.report(err)
		case broker.ResultOf(err) == broker.Refused:
			return nil, err
		}

		if last = err; backoff.Sleep(ctx, waits.Next()) != nil {
			return nil, fmt.Errorf("%w: %w", context.Cause(ctx), last)
		}
	}
}

// read returns when the feed stops or the channel is closed.
func (r *reader) read(l *link) {
	for {
		select {
		case r.taken <- struct{}{}:
		case <-r.feed.Stopping.Done():
			return
		}

		select {
		case msg, open := <-l.messages:
			if open {
				r.push(l, msg)
				continue
			}
		case <-r.feed.Stopping.Done():
		}
		<-r.taken

		return
	}
}

// push hands a message to the feed, and acks it after the handler has.
func (r *reader) push(l *link, inner *message.Message) {
	msg, held := portable.Unpack(inner), inner.Context()
	if r.late.take(msg) {
		inner.Ack()
		<-r.taken
		return
	}

	stopping, stop := context.WithCancel(r.feed.Stopping)
	unlinkMessage, unlinkLink := context.AfterFunc(held, stop), context.AfterFunc(l.ctx, stop)
	d := r.delivery
	d.Stopping = stopping

	l.unsettled.Add(1)
	r.feed.Push(pump.Item{Message: msg, Delivery: d, Done: func(acked bool) {
		defer l.unsettled.Done()
		unlinkMessage()
		unlinkLink()
		stop()

		switch {
		case !acked && r.feed.Stopping.Err() != nil:
			l.release(inner)
		case !acked:
			inner.Nack()
		case held.Err() != nil && l.ctx.Err() == nil:
			r.late.add(msg)
			r.broker.config.Logger.Warn("a message was settled after the Pub/Sub had taken it back, so it comes again: "+
				"if this repeats, raise the Pub/Sub's ack deadline", "queue", d.Queue, "message_uuid", msg.UUID)
			inner.Ack()
		default:
			inner.Ack()
			l.acks.add(held.Done())
		}
		<-r.taken
	}})
}
