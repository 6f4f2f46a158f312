package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/internal/transport/selector"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// echoCheck refuses the events of a consumer's handlers that the consumer itself would skip under the running claim, see
// echo.go in package outbox. It gives an event the metadata with which it would arrive, and applies the key rule to that.
type echoCheck struct {
	path  returnPath
	rule  inbox.Key
	queue *queue
	// isProcessor says that the consumer is a CQRS processor, which skips the types that it ignores without a conflict.
	isProcessor bool
}

var _ outboxlink.Reader = (*echoCheck)(nil)

// returnPath says how a transport brings published events back to one consumer.
type returnPath interface {
	// Reads is outboxlink.Reader.Reads.
	Reads(topic string) bool
	// Arrival returns an event of such a topic as the consumer would get it, or nil if it goes elsewhere.
	Arrival(e outboxlink.OwnEvent) *message.Message
	// IfElsewhere is what a user can do if Arrival has guessed wrong. It is "" if Arrival does not guess.
	IfElsewhere() string
}

// checkEchoesOf makes the outbox check what the handlers of a route publish.
func (a *App) checkEchoesOf(r route) {
	check := &echoCheck{rule: cmp.Or(r.Config.Key, a.config.Router.Stack.Key, inbox.DefaultKey), queue: r.queue}
	switch {
	case a.hostsRouter():
		hosted := a.transport.Host.Consumer(r.Topic)
		check.path = a.transport.Host.ReturnPath(hosted)
		check.isProcessor = hosted.HasProcessor()
	case a.bindings != nil:
		check.path = newBoundQueue(*a.bindings, r)
	default:
		return
	}

	outboxlink.Of(a.outbox).Readers.Set(a.consumerName(r), check)
}

// Reads implements outboxlink.Reader.
func (c *echoCheck) Reads(topic string) bool { return c.path.Reads(topic) }

// CheckEcho implements outboxlink.Reader.
func (c *echoCheck) CheckEcho(e outboxlink.OwnEvent) error {
	arrived := c.path.Arrival(e)
	if arrived == nil {
		return nil
	}
	key := c.keyOf(arrived)
	if key == "" || !e.IsClaimed(key) {
		return nil
	}
	if c.isProcessor && identity.HasOtherType(e.Running.Content, viewOf(arrived)) {
		return nil
	}

	return fmt.Errorf("publish: the message to %q would return to consumer %q with the key %q, which its handler has just "+
		"claimed, so it would never run: to handle this message again later, return service.NotYet; if it is a new event, %s%s",
		e.Topic, e.Running.Consumer, key, c.keyAdvice(), c.path.IfElsewhere())
}

// keyOf returns the key of a message in stored form, or "". A message that the rule fails on is not the publisher's
// problem: it becomes a dead letter when it arrives.
func (c *echoCheck) keyOf(msg *message.Message) string {
	defer func() { _ = recover() }() // of a KeyFunc

	found, err := letter.ReadKey(c.rule, viewOf(msg))
	if err != nil {
		return ""
	}

	return inbox.StoredKey(found.Key)
}

func (c *echoCheck) keyAdvice() string {
	rule := c.rule.String()
	switch {
	case rule == inbox.DefaultKey.String():
		return "give it its own event_id"
	case c.queue.shared && c.queue.options.KeyFunc == nil && !strings.Contains(rule, routingKeySource):
		return fmt.Sprintf("give it its own key by the rule %q, or join %s to that rule", rule, routingKeySource)
	}

	return fmt.Sprintf("give it its own key by the rule %q", rule)
}

// bindings returns the routes of the service's own broker, or nil if they are unknown. Without RabbitMQ's Topics, an event
// reaches the handlers of its own topic.
func (c Config) bindings() *inprocess.Routes {
	topics := inprocess.Topics(c.Router.Topics)
	if c.NoDeclare && topics.ExchangeKind == "headers" { // the operators' bindings choose by headers that we do not know
		return nil
	}

	return &inprocess.Routes{Topics: topics}
}

// boundQueue is the returnPath to a queue on the service's own broker.
type boundQueue struct {
	routes  inprocess.Routes
	bound   []string
	selects func(metadata map[string]string) bool // nil if only the broker can evaluate the queue's Selector

	// A queue can have hundreds of patterns, so reads has the results for the first outboxlink.MaxTopics topics.
	reads      sync.Map
	remembered atomic.Int64
}

func newBoundQueue(routes inprocess.Routes, r route) *boundQueue {
	selects, _ := selector.Parse(r.queue.options.Selector)
	return &boundQueue{routes: routes, bound: slices.Clone(r.Topics()), selects: selects}
}

// Reads implements returnPath.
func (q *boundQueue) Reads(topic string) bool {
	known, _ := q.reads.Load(topic)
	if reads, ok := known.(bool); ok {
		return reads
	}

	defer func() { _ = recover() }() // of a func in Topics, which the relay reports

	reads := q.routes.Route(q.bound, topic, message.NewMessage("", nil)) != nil
	if q.remembered.Add(1) <= outboxlink.MaxTopics {
		q.reads.Store(topic, reads)
	}

	return reads
}

// Arrival implements returnPath.
func (q *boundQueue) Arrival(e outboxlink.OwnEvent) *message.Message {
	if q.selects == nil || !q.selects(e.Message.Metadata) {
		return nil
	}

	delete(e.Message.Metadata, wire.MetadataExchange) // a copy of the handled message has its route
	delete(e.Message.Metadata, wire.MetadataRoutingKey)

	return q.routes.Route(q.bound, e.Topic, e.Message)
}

// IfElsewhere implements returnPath.
func (*boundQueue) IfElsewhere() string { return "" }
