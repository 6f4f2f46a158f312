package sekaliamqp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/internal/outlet"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func init() {
	outlet.RegisterPipeline(func(p *Publisher) broker.TopicsPublisher { return pipeline{p} })
}

// Publisher takes the place of watermill-amqp's publisher. It is safe for concurrent use.
type Publisher struct {
	config amqp.Config // package watermillcheck reads this field
	conn   *connection
	sender *rabbit.Publisher
	closed atomic.Bool
}

var _ message.Publisher = (*Publisher)(nil)

// NewPublisher connects to the broker. logger may be nil.
func NewPublisher(config amqp.Config, logger watermill.LoggerAdapter) (*Publisher, error) {
	if err := checkPublisher(config); err != nil {
		return nil, fmt.Errorf("new publisher: %w", err)
	}
	conn, err := connect(config.Connection, rabbit.Publish, orNop(logger))
	if err != nil {
		return nil, fmt.Errorf("new publisher: %w", err)
	}

	p := &Publisher{config: adapt(config), conn: conn}
	c := rabbit.PublisherConfig{Topics: rabbit.Queues(), Marshaler: marshaler{inner: p.config.Marshaler}}
	c.Topics.Exchange = config.Exchange.GenerateName
	c.Topics.RoutingKey = config.Publish.GenerateRoutingKey

	p.sender, err = conn.maker.NewPublisher(c, p.declare)
	if err != nil {
		conn.release()
		return nil, err
	}

	return p, nil
}

func (p *Publisher) declare(ch *client.Channel, topic string) error {
	return p.config.TopologyBuilder.ExchangeDeclare(ch, p.config.Exchange.GenerateName(topic), p.config)
}

// Publish returns nil when the broker has confirmed all messages. During an outage, it waits for up to 30 s, or until
// the deadline of the first message's context. If no queue takes a message, the error wraps rabbit.ErrUnroutable.
//
// A message whose context has an open transaction is refused, and fails that transaction. Publish it through the outbox,
// with App.Publisher of package service.
func (p *Publisher) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}

	ctx := msgs[0].Context()
	if send := hosted.SendOf(ctx); send != nil {
		return p.publishForRelay(ctx, send, topic, msgs)
	}

	limited, cancel := untilDeadline(ctx)
	defer cancel()

	return errors.Join(p.sender.PublishEach(limited, topic, msgs...)...)
}

// publishForRelay is Publish for the relay of a service, which has called it through a decorator.
func (p *Publisher) publishForRelay(ctx context.Context, send *hosted.Send, topic string, msgs []*message.Message) error {
	errs := pipeline{p}.PublishEach(ctx, topic, msgs...)
	for i, err := range errs {
		if errors.Is(err, rabbit.ErrUnroutable) {
			send.NoteUnrouted(err)
			errs[i] = nil
		}
	}

	return errors.Join(errs...)
}

// untilDeadline keeps only a deadline in the future. Applications also publish with the context of a finished request.
func untilDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	lasting := context.WithoutCancel(ctx)
	if deadline, ok := ctx.Deadline(); ok && ctx.Err() == nil && time.Now().Before(deadline) {
		return context.WithDeadline(lasting, deadline)
	}

	return lasting, func() {}
}

// IsConnected reports whether the publisher is open and has a connection.
func (p *Publisher) IsConnected() bool { return !p.closed.Load() && p.conn.isConnected() }

// Close waits for the messages that are on their way. Further calls do nothing.
func (p *Publisher) Close() error {
	if p.closed.Swap(true) {
		return nil
	}
	defer p.conn.release()

	return p.sender.Close()
}

// pipeline is a Publisher as the relay of an outbox uses it.
type pipeline struct{ publisher *Publisher }

// TryLockBindings implements port.BindingLocker.
func (p pipeline) TryLockBindings(ctx context.Context) (unlock func(), ok bool) {
	return p.publisher.sender.TryLockBindings(ctx)
}

// PublishEach implements broker.Publisher.
func (p pipeline) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return p.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

// PublishTopics implements broker.TopicsPublisher.
func (p pipeline) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	errs := p.publisher.sender.PublishTopics(ctx, topics, msgs)
	for i, err := range errs {
		if cause, ok := errors.AsType[marshalError](err); ok { // as an outage, it would hold its topic without a limit
			errs[i] = cause
		}
	}

	return errs
}
