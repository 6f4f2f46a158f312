package activemq

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/login"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

var (
	_ broker.Broker    = (*transport)(nil)
	_ broker.Connector = (*transport)(nil)
	_ broker.Counter   = (*transport)(nil)
	_ broker.Capable   = (*transport)(nil)
)

// transport is the result of New.
type transport struct {
	location

	config         Config
	closing        context.Context
	close          context.CancelFunc
	topics, queues *link
	node           atomic.Int64 // the one that answered last
	faults         *redial.Faults
	leftovers      history.Leftovers
}

// New returns a service's access to ActiveMQ. It has one connection for events, one for retries and dead letters, and
// one for each subscription. Each reconnects by itself.
//
// With [Config.Groups], an instance runs up to Concurrency message groups at once, and at most 32. A batch has at most one
// message of each group. ActiveMQ remembers the consumers of 1,024 groups for each queue. For more groups, set
// <simpleMessageGroupMapFactory/> in the queue's policy.
//
// A group waits for a failed message only while that message is retried in memory (InPlace), as after a deadlock or a
// short RetryAfter. A delayed retry or a redrive runs outside the group, possibly beside another of the group's messages.
//
// New checks the URL and the configuration. It does not connect yet.
func New(url string, c Config) (broker.Broker, error) {
	t, err := newTransport(url, c)
	if err != nil {
		return nil, err
	}

	return t, nil
}

func newTransport(url string, c Config) (*transport, error) {
	c, err := c.withDefaults()
	l, urlErr := parseURL(url, c)
	if err := errors.Join(urlErr, err); err != nil {
		return nil, fmt.Errorf("new ActiveMQ broker: %w", err)
	}

	b := &transport{location: l, config: c, faults: &redial.Faults{Product: "ActiveMQ", Logger: c.Logger}}
	b.closing, b.close = context.WithCancel(context.Background())
	b.topics, b.queues = newLink(b, "publishing events"), newLink(b, "publishing to queues")

	return b, nil
}

// Name implements broker.Broker: "activemq", and after a colon the path of the URL, if it has one.
func (b *transport) Name() string { return b.name }

// Subscriber implements broker.Broker.
func (b *transport) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	return pump.New(b.closing, c, b.config.Logger, func(ctx context.Context, name string, feed *pump.Feed) (func(), error) {
		return b.subscribe(ctx, name, c, feed)
	}), nil
}

// ToTopics implements broker.Broker.
func (b *transport) ToTopics() broker.Publisher { return publisher{b, b.topics} }

// As lets [broker.As] find the features that only Sekali uses. Programs do not call it.
func (b *transport) As(target any) bool {
	own := traits.Set{OpaqueMessages: true, Scheme: "stomp"}
	return port.Provide(target, own, unreadProbe{b}, peeker{b}, &b.leftovers)
}

// Capabilities implements broker.Capable.
func (b *transport) Capabilities() broker.Capabilities {
	return broker.Capabilities{Expiration: true, Replies: true, Redeliveries: true, Selectors: true}
}

// ToQueues implements broker.Broker.
func (b *transport) ToQueues() broker.Publisher { return publisher{b, b.queues} }

// Connect implements broker.Connector, with the connection for events.
func (b *transport) Connect(ctx context.Context) (retry bool, err error) {
	c, err := b.topics.Get(ctx)
	if err == nil {
		err = context.Cause(c.Ended())
		return err != nil, err
	}
	if refused := refusal(err); refused != nil {
		return false, refused
	}

	return b.closing.Err() == nil, err
}

// refusal returns an error if no other try can help, and otherwise nil.
func refusal(err error) error {
	if login.Lasting(err) {
		return err
	}
	_, wrongPort := errors.AsType[stomp.WrongPortError](err)
	if _, refused := errors.AsType[*stomp.Error](err); refused || wrongPort || errors.Is(err, errors.ErrUnsupported) {
		return err
	}

	return nil
}

// Ready implements broker.Broker.
func (b *transport) Ready() error {
	if b.closing.Err() != nil {
		return fmt.Errorf("the connection to ActiveMQ is %w", broker.ErrClosed)
	}

	return b.faults.Err()
}

// Close implements broker.Broker.
func (b *transport) Close() error {
	b.close()
	b.topics.Wait()
	b.queues.Wait()

	return nil
}

// dial tries each node once, beginning with the one that answered last. A standby does not listen.
func (b *transport) dial(ctx context.Context) (*stomp.Conn, error) {
	conn, node, err := hostlist.Race[*stomp.Conn]{
		Nodes: len(b.nodes), First: int(b.node.Load()), HeadStart: hostlist.FailoverHeadStart,
		Dial: b.dialNode, Close: func(c *stomp.Conn) { c.Close() },
	}.Run(ctx)
	if err == nil {
		b.node.Store(int64(node))
	}

	return conn, err
}

func (b *transport) dialNode(ctx context.Context, node int) (*stomp.Conn, error) {
	conn, err := stomp.Dial(ctx, b.nodes[node])
	if err != nil {
		return nil, fmt.Errorf("connect to ActiveMQ at %s: %w", b.nodes[node].Address, err)
	}

	return conn, nil
}
