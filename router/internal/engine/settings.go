package engine

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// ConsumerConfig overrides the router.Config for one consumer. The service makes it from the Options of the queue's handlers,
// which explain the fields.
type ConsumerConfig struct {
	Key              inbox.Key
	Fingerprint      Fingerprinter
	MaxAttempts      int
	Concurrency      int
	Order            settle.Ordering
	MaxDelay         time.Duration
	Selector         string
	Tombstones       bool
	IgnoreTombstones bool
}

// Fingerprinter identifies the content of a message.
type Fingerprinter interface {
	stack.Fingerprinter

	Fingerprint(msg *message.Message) []byte
}

// configure checks the settings of a consumer, and gives it a subscriber of its own if they need one.
func (e *Engine) configure(h *consumer) error {
	c := &h.Config
	switch {
	case c.MaxAttempts < 0 || c.Concurrency < 0:
		return fmt.Errorf("MaxAttempts is %d, Concurrency %d: must not be negative", c.MaxAttempts, c.Concurrency)
	case c.Tombstones && c.IgnoreTombstones:
		return errors.New("Tombstones and IgnoreTombstones: set only one of them for a topic")
	case c.Concurrency > 0 && h.Batch != nil:
		return errors.New("the batches of a queue run one after the other: remove Concurrency")
	case c.Selector != "" && !port.CapabilitiesOf(e.Broker).Selectors:
		return errors.New("this broker has no selectors: remove Selector, and give each application its own queue")
	}

	if c.Selector != "" { // the depth of the queue includes the messages of its other readers
		c.MaxDelay = cmp.Or(c.MaxDelay, -time.Second)
	}
	if c.Concurrency == 0 && c.Selector == "" {
		return nil
	}

	isCall := h.Call != nil // a call holds no connection
	if n := e.Inbox.MaxConnections(); !isCall && n > 0 && n < c.Concurrency {
		e.config.Logger.Warn("concurrency lowered to the connections of the pool: raise its limit",
			"topic", h.Topic, "concurrency", c.Concurrency, "connections", n, "effective", n)
		c.Concurrency = n
	}

	config := broker.SubscriberConfig{
		Concurrency: e.concurrency(h), Prefetch: e.config.Prefetch, OrderBy: e.config.OrderBy,
		Selector: c.Selector,
	}
	if h.Batch != nil {
		config = broker.SubscriberConfig{Concurrency: batchPrefetch, Selector: c.Selector}
	} else if isCall || config.Prefetch < config.Concurrency && config.Prefetch != rabbit.ReadAhead {
		config.Prefetch = 0
	}

	sub, err := e.subscriberWith(config)
	if err != nil {
		return err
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

// isOrdered reports whether a consumer handles its messages in the order of their numbers.
func (e *Engine) isOrdered(c *consumer) bool {
	return c.Config.Order != nil || e.config.Stack.Order != nil
}

// stackOptions returns Config.Stack with the settings of a consumer.
func (e *Engine) stackOptions(c *consumer) stack.Options {
	o := stack.Options{
		Settings: e.config.Stack, Recovery: e.link, Crashes: e.ledger, Dispatcher: c.Dispatcher, Guarded: c.Guarded,
		FingerprintSetting: c.FingerprintSetting, Outside: c.Outside, AfterDuplicate: c.AfterDuplicate, StoredTopic: c.StoredTopic,
		FailureHandlers: c.FailureHandlers,
	}
	if c.Name != cmp.Or(o.Consumer, c.queue) {
		o.Consumer = c.Name
		o.ConsumerIsHandler = false
	}
	if o.DeadLetterTopic == nil {
		o.DeadLetterTopic = func(queue string) string { return cmp.Or(e.Broker.DeadLetterQueues(queue)...) }
	}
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
		o.Fingerprinter = own.Fingerprint
	}

	return o
}
