package pubsub

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

// link is one Watermill subscriber with its one subscription.
type link struct {
	*intake.Subscription

	subscriber message.Subscriber
	logger     *slog.Logger
}

// newLink returns when ctx ends, even if the Pub/Sub does not.
func (r *reader) newLink(ctx context.Context) (*link, error) {
	l := &link{Subscription: intake.NewSubscription(ctx), logger: r.broker.config.Logger.With("topic", r.subscription.Topic)}

	result := make(chan error)
	go func() {
		err := r.subscribe(l)
		if err != nil {
			l.close()
		}

		select {
		case result <- err:
		case <-ctx.Done():
			if err == nil {
				l.close()
			}
		}
	}()

	select {
	case err := <-result:
		return l, err
	case <-ctx.Done():
		l.Cancel()
		return nil, fmt.Errorf("topic %q: the Pub/Sub has not answered: %w", r.subscription.Topic, context.Cause(ctx))
	}
}

func (r *reader) subscribe(l *link) error {
	topic := r.subscription.Topic
	if err := r.broker.createTopic(l.Context, topic); err != nil {
		return err
	}

	subscriber, err := r.broker.newSubscriber(r.subscription)
	if err != nil {
		return fmt.Errorf("new subscriber for topic %q: %w", topic, err)
	}

	if subscriber == nil || !r.broker.own(subscriber, l) {
		return broker.Refused.Errorf("newSubscriber returned nil, or a subscriber that is in use: make a new one each time")
	}

	l.subscriber = subscriber
	l.StockAMQP = watermillcheck.IsStockAMQP(subscriber)
	if err := r.broker.check(subscriber, topic); err != nil {
		return err
	}
	if l.Messages, err = subscriber.Subscribe(l.Context, topic); err != nil {
		return fmt.Errorf("topic %q: %w", topic, err)
	}

	return nil
}

// check refuses a subscriber that is known to lose messages, and logs each warning once.
func (b *Broker) check(s message.Subscriber, topic string) error {
	warnings, err := watermillcheck.CheckSubscriber(s, topic)
	if err != nil {
		return broker.Refused.Errorf("%w", err)
	}

	for _, w := range warnings {
		if b.warned.First(w.Text) {
			b.config.Logger.Warn(w.Text, "topic", topic)
		}
	}

	return nil
}

// own reports whether a subscriber is the link's alone. One that is shared would be closed under the other's handlers.
func (b *Broker) own(s message.Subscriber, l *link) bool {
	if !reflect.ValueOf(s).Comparable() {
		return true
	}
	if _, inUse := b.subscribers.LoadOrStore(s, true); inUse {
		return false
	}
	context.AfterFunc(l.Context, func() { b.subscribers.Delete(s) })

	return true
}

// close waits for the messages in the feed and their acks, and ends the subscription.
func (l *link) close() {
	if l.subscriber == nil {
		l.Cancel()
		return
	}

	l.Settle()
	closeSubscriber := func() {
		if err := l.subscriber.Close(); err != nil {
			l.logger.Warn("cannot close a subscriber, so its last messages may come again", "err", err)
		}
	}
	intake.Close(closeSubscriber, l.logger, l.Subscription)
}
