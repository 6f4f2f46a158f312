package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// ConsumerConfig is converted from router.HandlerConfig, which explains the fields.
type ConsumerConfig struct {
	Key              inbox.Key
	Fingerprint      Fingerprinter
	MaxAttempts      int
	Concurrency      int
	Order            middleware.Ordering
	MaxDelay         time.Duration
	Selector         string
	Tombstones       bool
	IgnoreTombstones bool
}

// Fingerprinter identifies the content of a message. It may be a stack.Fingerprinter, too.
type Fingerprinter = interface {
	Fingerprint(msg *message.Message) []byte
}

// Configure replaces the settings of a consumer that was added.
func (e *Engine) Configure(topic string, c ConsumerConfig) error {
	i := slices.IndexFunc(e.consumers, func(h *consumer) bool { return h.Topic == topic })
	switch {
	case e.ran.Load():
		return fmt.Errorf("configure %q: Run was called already: configure all handlers before", topic)
	case i < 0:
		return fmt.Errorf("configure %q: the topic has no handler: call Handle first", topic)
	case c.MaxAttempts < 0 || c.Concurrency < 0:
		return fmt.Errorf("configure %q: MaxAttempts is %d, Concurrency %d: must not be negative",
			topic, c.MaxAttempts, c.Concurrency)
	case c.Tombstones && c.IgnoreTombstones:
		return fmt.Errorf("configure %q: Tombstones and IgnoreTombstones: set only one of them for a topic", topic)
	case c.Concurrency > 0 && e.consumers[i].Batch != nil:
		return fmt.Errorf("configure %q: the batches of a queue run one after the other: remove Concurrency", topic)
	case c.Selector != "" && !port.CapabilitiesOf(e.broker).Selectors:
		return fmt.Errorf("configure %q: this broker has no selectors: remove Selector, and give each application "+
			"its own queue", topic)
	}

	h := e.consumers[i]
	if c.Selector != "" { // the depth of the queue includes the messages of its other readers
		c.MaxDelay = cmp.Or(c.MaxDelay, -time.Second)
	}
	before := h.Config
	h.Config = c
	if c.Concurrency == 0 && c.Selector == before.Selector {
		return nil
	}

	isCall := h.Call != nil // a call holds no connection
	if n := e.inbox.MaxConnections(); !isCall && n > 0 && n < c.Concurrency {
		e.config.Logger.Warn("concurrency lowered to the connections of the pool: raise its limit",
			"topic", topic, "concurrency", c.Concurrency, "connections", n, "effective", n)
		h.Config.Concurrency = n
	}

	config := broker.SubscriberConfig{
		Concurrency: e.concurrency(h), Prefetch: e.config.Prefetch, OrderBy: e.config.OrderBy,
		Selector: c.Selector,
	}
	if h.Batch != nil {
		config = broker.SubscriberConfig{Concurrency: rabbit.BatchPrefetch, Selector: c.Selector}
	} else if isCall || config.Prefetch < config.Concurrency && config.Prefetch != rabbit.ReadAhead {
		config.Prefetch = 0
	}

	sub, err := e.subscriberWith(config)
	if err != nil {
		return fmt.Errorf("configure %q: %w", topic, err)
	}
	h.subscriber = sub

	return nil
}

// concurrency returns how many messages of a consumer run at once. The messages of a failed batch do, too.
func (e *Engine) concurrency(c *consumer) int {
	if c.Call != nil {
		return cmp.Or(c.Config.Concurrency, e.config.CallConcurrency)
	}

	return cmp.Or(c.Config.Concurrency, e.config.Concurrency)
}

// nameOf returns the name under which the consumer of a queue has its claims.
func (e *Engine) nameOf(queue string) string { return cmp.Or(e.config.Stack.Consumer, queue) }

// isOrdered reports whether a consumer handles its messages in the order of their numbers.
func (e *Engine) isOrdered(c *consumer) bool {
	return c.Config.Order != nil || e.config.Stack.Order != nil
}

// stackOptions returns Config.Stack with the settings of a consumer.
func (e *Engine) stackOptions(c *consumer) stack.Options {
	o := convertStack(e.config.Stack)
	o.Recovery = e.link
	o.Crashes = e.ledger
	o.Dispatcher = c.Dispatcher
	o.Guarded = c.Guarded
	if c.Processor {
		o.Processor = &settle.Processor{Calls: c.Call != nil}
	}

	own := c.Config
	o.MaxAttempts = cmp.Or(own.MaxAttempts, o.MaxAttempts)
	o.Order = cmp.Or(own.Order, o.Order)
	if own.Tombstones || own.IgnoreTombstones {
		o.Tombstones = own.Tombstones
		o.IgnoreTombstones = own.IgnoreTombstones
	}
	if own.Key != nil {
		o.Key = own.Key
	}
	if own.Fingerprint != nil {
		o.Fingerprint = own.Fingerprint.Fingerprint
		o.Fingerprinter, _ = own.Fingerprint.(stack.Fingerprinter)
	}

	setting := settle.FingerprintSetting{Name: "HandlerConfig.Fingerprint", IsSet: o.Fingerprint != nil}
	if own.Fingerprint == nil {
		setting.Name = "Config.Stack.Fingerprint"
	}
	o.FingerprintSetting = cmp.Or(c.FingerprintSetting, setting)

	return o
}

func convertStack(c middleware.StackConfig) stack.Options {
	return stack.Options{
		Key:               c.Key,
		Consumer:          c.Consumer,
		ConsumerIsHandler: c.ConsumerIsHandler,
		Queue:             c.Queue,
		Mode:              c.Mode,
		Fingerprint:       c.Fingerprint,
		ProcessUnclaimed:  c.ProcessUnclaimed,
		Tombstones:        c.Tombstones,
		IgnoreTombstones:  c.IgnoreTombstones,
		Outbox:            c.Outbox,
		DeadLetterTopic:   c.DeadLetterTopic,
		Delayer:           c.Delayer,
		Delays:            c.Delays,
		MaxAttempts:       c.MaxAttempts,
		InPlace:           c.InPlace,
		PublishTimeout:    c.PublishTimeout,
		Logger:            c.Logger,
		BatchBy:           c.BatchBy,
		Order:             c.Order,
	}
}
