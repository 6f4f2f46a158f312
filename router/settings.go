package router

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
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
	// value allows any backlog. Defaults to 5 min.
	MaxDelay time.Duration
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
	case c.Concurrency > 0 && r.handlers[i].batch != nil:
		return fmt.Errorf("configure %q: the batches of a queue run one after the other: remove Concurrency", topic)
	}

	h := &r.handlers[i]
	h.config = c
	if c.Concurrency == 0 {
		return nil
	}

	isCall := h.inbox != r.inbox // a call holds no connection
	if n := r.inbox.MaxConnections(); !isCall && n > 0 && n < c.Concurrency {
		r.config.Logger.Warn("concurrency lowered to the connections of the pool: raise its limit",
			"topic", topic, "concurrency", c.Concurrency, "connections", n)
		c.Concurrency, h.config.Concurrency = n, n
	}

	prefetch := r.config.Prefetch
	if isCall || prefetch < c.Concurrency && prefetch != rabbit.ReadAhead {
		prefetch = 0
	}

	sub, err := r.subscriber(c.Concurrency, prefetch, r.config.OrderBy)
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

// stackConfig returns Config.Stack with the settings of the queue's handler.
func (r *Router) stackConfig(queue string) middleware.StackConfig {
	c := r.config.Stack
	for _, h := range r.handlers {
		if r.broker.Queue(h.topic) != queue {
			continue
		}

		c.MaxAttempts = cmp.Or(h.config.MaxAttempts, c.MaxAttempts)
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
