package engine

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
)

// New checks the configuration, and returns an engine without consumers. It does not connect yet. The transport has
// RabbitMQ's settings already, so c must have none.
func New(parts Parts, c router.Config) (*Engine, error) {
	if err := checkConfig(c); err != nil {
		return nil, fmt.Errorf("Router: %w", err)
	}

	e := &Engine{
		Parts: parts, config: withDefaults(c, parts.Inbox), leftovers: new(history.Leftovers),
		history: inboxlink.Of(parts.Inbox).History, link: outboxlink.Of(parts.Outbox).Recovery,
	}
	e.receiver = newReceiver(e)
	if keeper, ok := broker.As[history.LeftoverKeeper](parts.Broker); ok {
		e.leftovers = keeper.Leftovers()
	}

	// Without a Concurrency, the transport picks the prefetch that suits one loop.
	var err error
	if e.singles, err = e.subscriber(min(c.Concurrency, e.config.Concurrency), c.Prefetch, c.OrderBy); err != nil {
		return nil, fmt.Errorf("Router: %w", err)
	}

	return e, nil
}

func checkConfig(c router.Config) error {
	var errs []error
	if c.Concurrency < 0 || c.CallConcurrency < 0 || c.StartTimeout < 0 || c.CloseTimeout < 0 {
		errs = append(errs, fmt.Errorf("Concurrency is %d, CallConcurrency %d, StartTimeout %s, CloseTimeout %s: "+
			"must not be negative", c.Concurrency, c.CallConcurrency, c.StartTimeout, c.CloseTimeout))
	}
	if c.Topology != nil || !reflect.ValueOf(c.Topics).IsZero() || !reflect.ValueOf(c.Connection).IsZero() {
		errs = append(errs, errors.New("Topics, Topology and Connection apply only to an AMQP URL: "+
			"remove them, and configure the broker itself"))
	}

	return errors.Join(errs...)
}

func withDefaults(c router.Config, b *inbox.Inbox) router.Config {
	c.Concurrency = cmp.Or(c.Concurrency, 1)
	c.CallConcurrency = cmp.Or(c.CallConcurrency, 100)
	c.StartTimeout = cmp.Or(c.StartTimeout, 30*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, DefaultCloseTimeout)
	c.Logger = secret.Logger(c.Logger)

	if n := b.MaxConnections(); n > 0 && n < c.Concurrency {
		c.Logger.Warn("concurrency lowered to the connections of the pool: "+
			"for more, raise db.SetMaxOpenConns and db.SetMaxIdleConns, or MaxConns of a pgxpool",
			"concurrency", c.Concurrency, "connections", n, "effective", n)
		c.Concurrency = n
	}

	return c
}

// subscriber returns a new subscriber. Run closes it.
func (e *Engine) subscriber(concurrency, prefetch int, orderBy func(*message.Message) string) (message.Subscriber, error) {
	return e.subscriberWith(broker.SubscriberConfig{Concurrency: concurrency, Prefetch: prefetch, OrderBy: orderBy})
}

// subscriberWith is subscriber for any configuration, to which it adds the engine's timeouts.
func (e *Engine) subscriberWith(c broker.SubscriberConfig) (message.Subscriber, error) {
	c.StartTimeout = e.config.StartTimeout
	c.CloseTimeout = e.config.CloseTimeout
	sub, err := e.Broker.Subscriber(c)
	if err == nil {
		e.subscribers = append(e.subscribers, sub)
	}

	return sub, err
}
