package pubsub

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/broker"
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
// It stops at an outage, so that later messages do not overtake the failed message.
func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) []error {
	if p.private && p.broker.config.Queues == InDatabase {
		err := broker.Refused.Errorf("publish to %q: the queue is in the database: use the result of sqlqueue.Open", name)
		return slices.Repeat([]error{err}, len(msgs))
	}

	topic := name
	if p.private {
		topic = PrivateName(name)
	} else if errs := letter.RefuseUncommitted(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs); errs != nil {
		return errs
	}

	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if i > 0 && letter.HoldsTopic(errs[i-1]) {
			errs[i] = letter.HeldBehind(errs[i-1])
			continue
		}

		if !p.private {
			msg = p.broker.outlet.Distinct(topic, msg)
		}
		err := p.broker.publish(ctx, topic, msg)
		if broker.ResultOf(err) == broker.NotSent || watermillcheck.IsOutage(err) {
			err = letter.HoldsTopicError{Err: err}
		}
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
	out := portable.Pack(msg)
	out.SetContext(ctx)

	return b.outlet.Send(ctx, func(target message.Publisher) error { return b.send(target, topic, out) })
}

func (b *Broker) send(target message.Publisher, topic string, msg *message.Message) error {
	if _, created := b.created.Load(topic); !created && b.config.CreateTopic != nil {
		if err := b.classify(b.createTopic(msg.Context(), topic)); broker.ResultOf(err) == broker.Refused {
			return err
		} else if err != nil {
			return broker.NotSent.Errorf("%w", err)
		}
		b.created.Store(topic, true)
	}

	if err := target.Publish(topic, msg); err != nil {
		b.created.Delete(topic) // someone may have deleted it
		return b.classify(err)
	}

	return nil
}
