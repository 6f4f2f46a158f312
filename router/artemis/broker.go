package artemis

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
	"github.com/sekali-mq/sekali/router/internal/redial"
	"github.com/sekali-mq/sekali/router/internal/unread"
)

const (
	scheme    = "artemis"
	schemeTLS = "artemis+ssl"
)

var (
	_ broker.Broker    = (*transport)(nil)
	_ broker.Connector = (*transport)(nil)
	_ broker.Declarer  = (*transport)(nil)
	_ broker.Counter   = (*transport)(nil)
	_ broker.Capable   = (*transport)(nil)
	_ unread.Probe     = unreadProbe{}
)

func init() {
	open := func(url string, c broker.URLConfig) (broker.Broker, error) {
		return New(url, Config{Service: c.Service, PubSub: c.PubSub, NoDeclare: c.NoDeclare, Logger: c.Logger})
	}
	broker.Register(scheme, open)
	broker.Register(schemeTLS, open)
}

// transport is the result of New.
type transport struct {
	settings

	config   Config
	nodes    []node
	lastNode atomic.Int64 // the index of the node that answered last
	closing  context.Context
	close    context.CancelFunc
	faults   *redial.Faults
	shared   *redial.Link[*connection]
	peers    *peers

	leftovers history.Leftovers
	risks     port.LaneRisks
	exclusive port.SoleReaders
	selected  port.SelectorNotes
}

// New returns a service's access to Artemis. It has one connection for events and counts, and one for each subscription.
// If the URL has several nodes, counts take one more for each. Each connection reconnects by itself.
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
	nodes, s, urlErr := parseURL(url, c)
	if err := errors.Join(urlErr, err); err != nil {
		return nil, fmt.Errorf("new Artemis broker: %w", err)
	}

	b := &transport{settings: s, config: c, nodes: nodes, faults: &redial.Faults{Product: "Artemis", Logger: c.Logger}}
	b.closing, b.close = context.WithCancel(context.Background())
	b.shared = redial.NewLink(b.closing, redial.Fault{Of: b.faults, What: "publishing events"}, b.dial)
	b.peers = b.newPeers()

	return b, nil
}

// Name implements broker.Broker: "artemis", and after a colon the path of the URL, if it has one.
func (b *transport) Name() string { return b.name }

// As lets [broker.As] find the features that only Sekali uses. Programs do not call it.
func (b *transport) As(target any) bool {
	own := traits.Set{Addresses: true, Scheme: scheme}
	return port.Provide(target, own, unreadProbe{b}, &b.leftovers, &b.risks, &b.exclusive, &b.selected)
}

// Capabilities implements broker.Capable.
func (b *transport) Capabilities() broker.Capabilities {
	can := broker.Capabilities{Expiration: true, Replies: true, Selectors: true, DatabaseQueues: true}
	if b.groups {
		can.LaneMetadata = jmsmeta.Group
	}

	return can
}

// Subscriber implements broker.Broker.
func (b *transport) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	subscribe := func(ctx context.Context, name string, feed *pump.Feed) (func(), error) {
		return b.subscribe(ctx, name, c, feed)
	}

	return pump.New(b.closing, c, b.config.Logger, subscribe), nil
}

// ToTopics implements broker.Broker.
func (b *transport) ToTopics() broker.Publisher { return publisher{b} }

// ToQueues implements broker.Broker. It refuses every message, see broker.Capabilities.DatabaseQueues.
func (b *transport) ToQueues() broker.Publisher { return portable.NoQueues{Product: "Artemis"} }

// Connect implements broker.Connector, with the connection for events.
func (b *transport) Connect(ctx context.Context) (retry bool, err error) {
	c, err := b.shared.Get(ctx)
	if err == nil {
		err = context.Cause(c.Ended())
	}

	return err != nil && !needsOperator(err) && b.closing.Err() == nil, err
}

// Ready implements broker.Broker.
func (b *transport) Ready() error {
	if b.closing.Err() != nil {
		return fmt.Errorf("the connection to Artemis is %w", broker.ErrClosed)
	}

	return b.faults.Err()
}

// Close implements broker.Broker.
func (b *transport) Close() error {
	b.close()
	b.shared.Wait()
	for _, l := range b.peers.links {
		l.Wait()
	}

	return nil
}
