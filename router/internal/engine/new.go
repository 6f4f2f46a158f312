package engine

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/dropin"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// New returns an engine with its own connection to RabbitMQ, which Run closes. It does not connect yet.
func New(url string, b *inbox.Inbox, c Config) (*Engine, error) {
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

	e := &Engine{config: c, inbox: b, rabbit: conn}
	transport, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
		Topics: c.Topics, Topology: c.Topology, Window: dropin.RelayWindow,
	})
	if err == nil {
		err = e.init(transport, chosen)
	}
	if err != nil {
		return nil, fmt.Errorf("new router: %w", errors.Join(err, conn.Close()))
	}

	return e, nil
}

// NewOn is New for any broker, which the caller closes.
func NewOn(on broker.Broker, b *inbox.Inbox, c Config) (*Engine, error) {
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

	e := &Engine{config: c, inbox: b}
	if err == nil {
		err = e.init(on, chosen)
	}
	if err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}
	if _, warned := broker.As[*tablequeue.Broker](on); !warned { // by sqlqueue.Open
		port.WarnOfWrapper(on, c.Logger)
	}

	return e, nil
}

// init puts the engine on a broker. chosen is the user's Concurrency: if it is 0, the transport picks the prefetch that
// suits one loop.
func (e *Engine) init(on broker.Broker, chosen int) (err error) {
	c := e.config
	e.broker = on
	e.history = inboxlink.Of(e.inbox).History
	e.leftovers = new(history.Leftovers)
	if keeper, ok := broker.As[history.LeftoverKeeper](on); ok {
		e.leftovers = keeper.Leftovers()
	}

	e.singles, err = e.subscriber(min(chosen, c.Concurrency), c.Prefetch, c.OrderBy)

	return err
}

// subscriber returns a new subscriber. Run closes it.
func (e *Engine) subscriber(concurrency, prefetch int, orderBy func(*message.Message) string) (message.Subscriber, error) {
	return e.subscriberWith(broker.SubscriberConfig{Concurrency: concurrency, Prefetch: prefetch, OrderBy: orderBy})
}

// subscriberWith is subscriber for any configuration, to which it adds the engine's timeouts.
func (e *Engine) subscriberWith(c broker.SubscriberConfig) (message.Subscriber, error) {
	c.StartTimeout = e.config.StartTimeout
	c.CloseTimeout = e.config.CloseTimeout
	sub, err := e.broker.Subscriber(c)
	if err == nil {
		e.subscribers = append(e.subscribers, sub)
	}

	return sub, err
}

// Publisher returns the publisher to the broker's topics, or nil after NewOn.
func (e *Engine) Publisher() *rabbit.Publisher {
	if e.rabbit == nil {
		return nil
	}
	p, _ := e.broker.ToTopics().(*rabbit.Publisher)
	return p
}
