package router

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// HandlerConfig overrides the Config for one handler.
type HandlerConfig struct {
	// Key gives the idempotency key. Defaults to that of Config.Stack.
	Key inbox.Key
	// Fingerprint identifies the content of a message. Defaults to that of Config.Stack.
	Fingerprint Fingerprinter
	// MaxAttempts before a message becomes a dead letter. Defaults to that of Config.Stack.
	MaxAttempts int
	// Concurrency is the number of messages or calls at once. A batch handler cannot have one. Defaults to
	// Config.Concurrency or Config.CallConcurrency.
	Concurrency int
	// Order handles the messages of each group in the order of their numbers, see package order.
	// Defaults to that of Config.Stack.
	Order middleware.Ordering
	// MaxDelay is how long messages may wait in the queue before "sekali status" calls the consumer behind. A negative
	// value allows any backlog. Defaults to 5 min, and with a Selector to any backlog.
	MaxDelay time.Duration
	// Selector is a JMS message selector, such as "JMSType = 'paid'", for a queue that other applications read, too. It
	// needs ActiveMQ or Artemis, see docs/guides/jms.md. Defaults to none: all messages.
	Selector string
	// Tombstones runs the handler for Kafka's tombstones, with a nil payload. Defaults to Config.Stack.Tombstones.
	Tombstones bool
	// IgnoreTombstones acknowledges them without an effect. With neither setting, they become dead letters. Defaults to
	// Config.Stack.IgnoreTombstones.
	IgnoreTombstones bool
}

// Fingerprinter is middleware.Config.Fingerprint for one handler.
type Fingerprinter interface {
	Fingerprint(msg *message.Message) []byte
}

// Configure changes the settings of a topic's handler. Call it after the handler was added, and before Run.
func (r *Router) Configure(topic string, c HandlerConfig) error {
	i := slices.IndexFunc(r.handlers, func(h handler) bool { return h.topic == topic })
	switch {
	case r.ran.Load():
		return fmt.Errorf("configure %q: Run was called already: configure all handlers before", topic)
	case i < 0:
		return fmt.Errorf("configure %q: the topic has no handler: call Handle first", topic)
	case c.MaxAttempts < 0 || c.Concurrency < 0:
		return fmt.Errorf("configure %q: MaxAttempts is %d, Concurrency %d: must not be negative", topic, c.MaxAttempts, c.Concurrency)
	case c.Tombstones && c.IgnoreTombstones:
		return fmt.Errorf("configure %q: Tombstones and IgnoreTombstones: set only one of them for a topic", topic)
	case c.Concurrency > 0 && r.handlers[i].batch != nil:
		return fmt.Errorf("configure %q: the batches of a queue run one after the other: remove Concurrency", topic)
	case c.Selector != "" && !port.CapabilitiesOf(r.broker).Selectors:
		return fmt.Errorf("configure %q: this broker has no selectors: remove Selector, and give each application "+
			"its own queue", topic)
	}

	h := &r.handlers[i]
	if c.Selector != "" { // the depth of the queue includes the messages of its other readers
		c.MaxDelay = cmp.Or(c.MaxDelay, -time.Second)
	}
	before := h.config
	h.config = c
	if c.Concurrency == 0 && c.Selector == before.Selector {
		return nil
	}

	isCall := h.inbox != r.inbox // a call holds no connection
	if n := r.inbox.MaxConnections(); !isCall && n > 0 && n < c.Concurrency {
		r.config.Logger.Warn("concurrency lowered to the connections of the pool: raise its limit",
			"topic", topic, "concurrency", c.Concurrency, "connections", n, "effective", n)
		c.Concurrency, h.config.Concurrency = n, n
	}

	config := broker.SubscriberConfig{
		Concurrency: r.concurrency(r.broker.Queue(topic)), Prefetch: r.config.Prefetch, OrderBy: r.config.OrderBy,
		Selector: c.Selector,
	}
	if h.batch != nil {
		config = broker.SubscriberConfig{Concurrency: rabbit.BatchPrefetch, Selector: c.Selector}
	} else if isCall || config.Prefetch < config.Concurrency && config.Prefetch != rabbit.ReadAhead {
		config.Prefetch = 0
	}

	sub, err := r.subscriberWith(config)
	if err != nil {
		return fmt.Errorf("configure %q: %w", topic, err)
	}
	h.sub = sub

	return nil
}

// concurrency returns how many messages of a queue run at once. The messages of a failed batch do, too.
func (r *Router) concurrency(queue string) int {
	for _, h := range r.handlers {
		if r.broker.Queue(h.topic) == queue && h.inbox != r.inbox {
			return cmp.Or(h.config.Concurrency, r.config.CallConcurrency)
		} else if r.broker.Queue(h.topic) == queue {
			return cmp.Or(h.config.Concurrency, r.config.Concurrency)
		}
	}
	return r.config.Concurrency
}

// selector returns the Selector of a queue's handler.
func (r *Router) selector(queue string) string {
	for _, h := range r.handlers {
		if r.broker.Queue(h.topic) == queue {
			return h.config.Selector
		}
	}

	return ""
}

// stackConfig returns Config.Stack with the settings of the queue's handler.
func (r *Router) stackConfig(queue string) middleware.StackConfig {
	c := r.config.Stack
	for _, h := range r.handlers {
		if r.broker.Queue(h.topic) != queue {
			continue
		}

		c.MaxAttempts = cmp.Or(h.config.MaxAttempts, c.MaxAttempts)
		if h.config.Tombstones || h.config.IgnoreTombstones {
			c.Tombstones = h.config.Tombstones
			c.IgnoreTombstones = h.config.IgnoreTombstones
		}
		c.Order = cmp.Or(h.config.Order, c.Order)
		if h.config.Key != nil {
			c.Key = h.config.Key
		}
		if h.config.Fingerprint != nil {
			c.Fingerprint = h.config.Fingerprint.Fingerprint
		}
	}

	return c
}

// fingerprinter returns the Fingerprinter of the queue's handler if it can report a failure, and otherwise nil.
func (r *Router) fingerprinter(queue string) stack.Fingerprinter {
	for _, h := range r.handlers {
		if f, ok := h.config.Fingerprint.(stack.Fingerprinter); ok && r.broker.Queue(h.topic) == queue {
			return f
		}
	}

	return nil
}
