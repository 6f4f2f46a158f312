package router

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/startup"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Router is one service: its consumers, its connection to the broker, and a publisher.
type Router struct {
	linkedPlan //nolint:unused // package startup calls its method

	config   Config
	inbox    *inbox.Inbox
	broker   broker.Broker
	rabbit   *rabbit.Connection // of the broker, if New made it
	router   *message.Router
	handlers []handler
	running  []consumer
	others   *others
	ran      atomic.Bool
	closing  atomic.Bool     // Watermill's IsClosed would wait for running handlers
	closedAt time.Time       // when the shutdown began
	lifetime context.Context // ends when Run returns

	history   *history.Recorder  // of the inbox
	leftovers *history.Leftovers // of the broker
	link      *recovery.Link     // of the outbox, or nil
	ledger    *crashes.Ledger    // nil unless crashes are counted

	// Package service sets linkedPlan after New, so Run reads it into this field.
	plan startup.Plan

	subscribers []message.Subscriber // all of them
	sub         message.Subscriber   // of Handle
	batches     message.Subscriber   // of HandleBatch; nil without one
	calls       message.Subscriber   // of HandleCall; likewise
}

// handler has one of the three funcs.
type handler struct {
	topic     string
	sub       message.Subscriber
	fn        message.NoPublishHandlerFunc
	publishTo string
	publish   message.HandlerFunc
	batch     middleware.BatchHandler
	config    HandlerConfig
	inbox     *inbox.Inbox
}

// consumer is a handler that Run has started.
type consumer struct {
	queue   string
	handler *message.Handler
}

// Handle sets the handler for the queue of a topic. The consumer has the name of the queue,
// unless Config.Stack names it. Call Handle before Run. A second handler for a queue is an
// error, because each would get only a part of the messages.
func (r *Router) Handle(topic string, h message.NoPublishHandlerFunc) error {
	return r.add(handler{topic: topic, sub: r.sub, inbox: r.inbox, fn: h}, h == nil)
}

// HandleAndPublish is Handle for a handler that returns messages. They are written to the outbox in the
// transaction of the handler, and sent to publishTo after its commit.
func (r *Router) HandleAndPublish(topic, publishTo string, h message.HandlerFunc) error {
	switch {
	case r.config.Outbox == nil:
		return fmt.Errorf("handle %q: there is no outbox for the messages that the handler returns: open one with outbox.Open, and set Config.Outbox", topic)
	case publishTo == "":
		return fmt.Errorf("handle %q: publishTo is empty: say where the messages that the handler returns go", topic)
	}
	return r.add(handler{topic: topic, sub: r.sub, inbox: r.inbox, publishTo: publishTo, publish: h}, h == nil)
}

// HandleBatch is Handle for a handler that takes many messages at once, in one transaction with all
// their claims. It is several times as fast. Config.Concurrency and OrderBy do not apply: the batches of
// a queue run one after the other.
func (r *Router) HandleBatch(topic string, h middleware.BatchHandler) (err error) {
	if r.batches == nil {
		if r.batches, err = r.subscriber(rabbit.BatchPrefetch, 0, nil); err != nil {
			return err
		}
	}
	return r.add(handler{topic: topic, sub: r.batches, inbox: r.inbox, batch: h}, h == nil)
}

// HandleCall is HandleAndPublish for a handler that calls another service, and does nothing else. The call takes
// effect once, see package calls. No transaction is open while the handler runs. What it returns is written
// to the outbox afterwards, and an empty publishTo means that it returns nothing.
func (r *Router) HandleCall(topic, publishTo string, c calls.Config, h message.HandlerFunc) error {
	c.Logger = cmp.Or(c.Logger, r.config.Logger)
	c.Timeout = cmp.Or(c.Timeout, settle.DefaultCallTimeout)
	switch {
	case r.config.Calls == nil:
		return fmt.Errorf("handle %q: there is no ledger, the table that records calls: open one with calls.Open, and "+
			"set Config.Calls", topic)
	case publishTo != "" && r.config.Outbox == nil:
		return fmt.Errorf("handle %q: there is no outbox for the messages that the handler returns: open one with outbox.Open, and set Config.Outbox", topic)
	case c.Timeout >= r.config.CloseTimeout:
		return fmt.Errorf("handle %q: the Timeout of a call is %s and CloseTimeout %s, so a shutdown would interrupt calls: make the Timeout shorter", topic, c.Timeout, r.config.CloseTimeout)
	}
	box, err := r.callInbox(topic, publishTo, c)
	if err != nil {
		return fmt.Errorf("handle %q: %w", topic, err)
	}
	if r.calls == nil {
		if r.calls, err = r.subscriber(r.config.CallConcurrency, 0, r.config.OrderBy); err != nil {
			return err
		}
	}
	if publishTo != "" {
		return r.add(handler{topic: topic, sub: r.calls, inbox: box, publishTo: publishTo, publish: h}, h == nil)
	}
	return r.add(handler{topic: topic, sub: r.calls, inbox: box, fn: func(msg *message.Message) error {
		answer, err := h(msg)
		if err == nil && len(answer) > 0 {
			err = fmt.Errorf("the handler of %q returned messages: tell HandleCall where they go", topic)
		}
		return err
	}}, h == nil)
}

func (r *Router) add(h handler, isNil bool) error {
	topic := h.topic
	if isNil {
		return fmt.Errorf("handle %q: the handler is nil", topic)
	}
	queue := r.broker.Queue(topic)
	for _, other := range r.handlers {
		if queue != "" && r.broker.Queue(other.topic) == queue {
			return fmt.Errorf("handle %q: queue %q already has a handler, so each would get only a part of the messages: "+
				"use one handler for each queue; in package service, one topic can have a handler for each routing key, "+
				`with Type and TypeFrom: "header:amqp-routing-key"`, topic, queue)
		}
	}
	if r.lacksDeadLetterQueue(queue) {
		return fmt.Errorf("handle %q: Topology.DeadLetterQueue returns no name for queue %q, but dead letters need a place: "+
			"return a name", topic, queue)
	}
	r.handlers = append(r.handlers, h)
	return nil
}

// lacksDeadLetterQueue reports whether the Topology leaves out the dead letter queue, and no other setting names one.
func (r *Router) lacksDeadLetterQueue(queue string) bool {
	t := r.config.Topology
	if t == nil || t.DeadLetterQueue == nil || r.config.Stack.DeadLetterTopic != nil {
		return false
	}

	return t.DeadLetterQueue(queue) == ""
}

// Publisher publishes confirmed messages to the same topics. It works until Run returns. After NewOn it is nil: use
// the broker's.
func (r *Router) Publisher() *rabbit.Publisher {
	if r.rabbit == nil {
		return nil
	}
	p, _ := r.broker.ToTopics().(*rabbit.Publisher)
	return p
}

// Watermill returns Watermill's router. Use it to add middleware around ours (metrics,
// tracing), and handlers of other transports. Do not add middleware that retries or has a
// poison queue, because our middleware settles every message.
func (r *Router) Watermill() *message.Router { return r.router }
