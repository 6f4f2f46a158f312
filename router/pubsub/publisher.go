package pubsub

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/compat/watermillcheck"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// maxPublishing limits the calls of Publish that run at once, and so the goroutines that a hanging one can keep.
	maxPublishing = 64
	// closeWait limits each wait for the Pub/Sub at the end.
	closeWait = 3 * time.Second
)

// ToTopics implements broker.Broker.
func (b *Broker) ToTopics() broker.Publisher { return publisher{broker: b} }

// ToQueues implements broker.Broker. It reaches the queues of all services.
func (b *Broker) ToQueues() broker.Publisher { return publisher{broker: b, private: true} }

type publisher struct {
	broker  *Broker
	private bool
}

// PublishEach publishes one message at a time: an error of Publish does not say which of several messages were sent.
func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) []error {
	if p.RefusesAll() {
		err := broker.Refused.Errorf("publish to %q: the queue is in the database: use the result of sqlqueue.Open", name)
		return slices.Repeat([]error{err}, len(msgs))
	}

	topic := name
	if p.private {
		topic = PrivateName(name)
	}

	errs, distinct := make([]error, len(msgs)), !p.private && watermillcheck.DropsKnownIDs(p.broker.publisher)
	for i, msg := range msgs {
		if i > 0 && broker.ResultOf(errs[i-1]) == broker.NotSent {
			errs[i] = errs[i-1]
			continue
		}

		if distinct {
			msg = copyid.Distinct(topic, msg)
		}
		err := p.broker.publish(ctx, topic, msg)
		if p.private && err != nil && ctx.Err() == nil && broker.ResultOf(err) != broker.NotSent {
			err = fmt.Errorf("%w (if the Pub/Sub limits headers, set Queues in pubsub.Config to MovingToDatabase)", err)
		}
		if err != nil {
			errs[i] = fmt.Errorf("publish to %q: %w", name, err)
		}

		switch {
		case err == nil || broker.ResultOf(err) == broker.Refused: // the broker answers
			p.broker.health.published(nil)
		case !errors.Is(ctx.Err(), context.Canceled):
			p.broker.health.published(errs[i])
		}
	}

	return errs
}

// publish returns when ctx ends, even if the Pub/Sub does not.
func (b *Broker) publish(ctx context.Context, topic string, msg *message.Message) error {
	if err := b.admit(ctx); err != nil {
		return broker.NotSent.Errorf("%w", err)
	}

	out := portable.Pack(msg)
	out.SetContext(ctx)
	result := make(chan error, 1)
	go func() {
		defer func() { <-b.publishing }()
		result <- b.send(topic, out)
	}()

	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return fmt.Errorf("the Pub/Sub has not answered: %w", context.Cause(ctx))
	}
}

// admit takes a place in b.publishing.
func (b *Broker) admit(ctx context.Context) error {
	if ctx.Err() == nil && b.lifetime.Err() == nil {
		select {
		case b.publishing <- struct{}{}:
			if b.lifetime.Err() == nil {
				return nil
			}
			<-b.publishing
		case <-ctx.Done():
		case <-b.lifetime.Done():
		}
	}

	if b.lifetime.Err() != nil {
		return broker.ErrClosed
	}

	return context.Cause(ctx)
}

func (b *Broker) send(topic string, msg *message.Message) (err error) {
	defer func() {
		if v := recover(); v != nil { // the caller could have recovered it, but not from this goroutine
			err = fmt.Errorf("the publisher panicked: %v", v)
		}
	}()

	if _, created := b.created.Load(topic); !created && b.config.CreateTopic != nil {
		if err := b.classify(b.createTopic(msg.Context(), topic)); broker.ResultOf(err) == broker.Refused {
			return err
		} else if err != nil {
			return broker.NotSent.Errorf("%w", err)
		}
		b.created.Store(topic, true)
	}

	if err := b.publisher.Publish(topic, msg); err != nil {
		b.created.Delete(topic) // someone may have deleted it
		return b.classify(err)
	}

	return nil
}

// closePublisher lets running publishes end first, because few publishers can be closed during one.
func (b *Broker) closePublisher() error {
	b.end()

	limit, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	for range maxPublishing {
		select {
		case b.publishing <- struct{}{}:
		case <-limit.Done():
		}
	}

	closed := make(chan error, 1)
	go func() { closed <- b.publisher.Close() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(closeWait):
		return fmt.Errorf("close broker %q: the publisher has not closed within %s", b.config.Name, closeWait)
	}
}

// RefusesAll implements port.Refuser.
func (p publisher) RefusesAll() bool { return p.private && p.broker.config.Queues == InDatabase }
