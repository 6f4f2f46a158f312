package router

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/dropin"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// New returns a router on RabbitMQ. It checks the configuration, and its errors name the fields. It does not connect
// yet.
func New(url string, b *inbox.Inbox, c Config) (*Router, error) {
	chosen := c.Concurrency
	c, err := c.withDefaults(b)
	if c.Topics.Queue == nil {
		c.Topics = rabbit.Queues()
	}
	c.Connection.Logger = cmp.Or(c.Connection.Logger, c.Logger)

	conn, connErr := rabbit.NewConnection(url, c.Connection)
	if err := errors.Join(err, connErr); err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}

	r := &Router{config: c, inbox: b, rabbit: conn}
	transport, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
		Topics: c.Topics, Topology: c.Topology, Window: dropin.RelayWindow,
	})
	if err == nil {
		err = r.init(transport, chosen)
	}
	if err != nil {
		return nil, fmt.Errorf("new router: %w", errors.Join(err, conn.Close()))
	}

	return r, nil
}

// NewOn is New for any broker. Close the broker after Run has returned. Unless it is a broker.Delayer, retries wait in
// Config.Outbox.
func NewOn(on broker.Broker, b *inbox.Inbox, c Config) (*Router, error) {
	chosen := c.Concurrency
	c, err := c.withDefaults(b)
	if c.Topology != nil || !reflect.ValueOf(c.Topics).IsZero() || !reflect.ValueOf(c.Connection).IsZero() {
		err = errors.Join(err, errors.New("Topics, Topology and Connection apply only to an AMQP URL: "+
			"remove them, and configure the broker itself"))
	}
	if on == nil {
		err = errors.Join(err, errors.New("broker is nil: pass that of a transport"))
	}
	if port.CapabilitiesOf(on).DatabaseQueues {
		err = errors.Join(err, errors.New("this broker has no queues for retries: pass the result of sqlqueue.Open"))
	}

	r := &Router{config: c, inbox: b}
	if err == nil {
		err = r.init(on, chosen)
	}
	if err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}
	if _, warned := broker.As[*tablequeue.Broker](on); !warned { // by sqlqueue.Open
		port.WarnOfWrapper(on, c.Logger)
	}

	return r, nil
}

// init puts the router on a broker. chosen is the user's Concurrency: if it is 0, the transport picks the prefetch that
// suits one loop.
func (r *Router) init(on broker.Broker, chosen int) (err error) {
	c := r.config
	r.broker, r.others = on, &others{router: r, stacks: make(map[string]*stack.Stack)}
	r.history = inboxlink.Of(r.inbox).History
	r.leftovers = new(history.Leftovers)
	if keeper, ok := broker.As[history.LeftoverKeeper](on); ok {
		r.leftovers = keeper.Leftovers()
	}

	// Watermill's router waits a little longer than the subscriber, which returns messages.
	r.router, err = message.NewRouter(message.RouterConfig{CloseTimeout: c.CloseTimeout + time.Second}, newLogger(c.Logger))
	if err != nil {
		return err
	}
	r.router.AddMiddleware(r.others.outermost)

	r.sub, err = r.subscriber(min(chosen, c.Concurrency), c.Prefetch, c.OrderBy)

	return err
}

// subscriber returns a new subscriber. Run closes it.
func (r *Router) subscriber(concurrency, prefetch int, orderBy func(*message.Message) string) (message.Subscriber, error) {
	return r.subscriberWith(broker.SubscriberConfig{Concurrency: concurrency, Prefetch: prefetch, OrderBy: orderBy})
}

// subscriberWith is subscriber for any configuration, to which it adds the router's timeouts.
func (r *Router) subscriberWith(c broker.SubscriberConfig) (message.Subscriber, error) {
	c.StartTimeout, c.CloseTimeout = r.config.StartTimeout, r.config.CloseTimeout
	sub, err := r.broker.Subscriber(c)
	if err == nil {
		r.subscribers = append(r.subscribers, sub)
	}

	return sub, err
}
