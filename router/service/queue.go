package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// queue passes each message of a topic to the handler of its type.
type queue struct {
	topic      string
	options    Options // of the first handler; the others agree
	handlers   []*handler
	tombstones *handler  // nil if no handler takes them
	lane       inbox.Key // nil without Options.Lane
	propagate  []string
	fallback   func(msg *message.Message) []byte // the fingerprint of Config.Router.Stack, or nil

	shared            bool // it is the queue of Config.Exchange, where the route of a message chooses its handler
	calls             bool // its handler makes a call
	ignoresTombstones bool // a handler or Config.Router.Stack has IgnoreTombstones

	// Only the shared queue has bindings without handlers. Config.Unbind names the unbound ones.
	unbound, leftover []wire.Route

	// Only the consumers of a Watermill router have these two.
	watermillTopics []string
	// build stands for the unknown Go types of a CQRS processor without DeclareTypes, see buildDigest.
	build    string
	declared *declaredTypes // may be nil

	logger  *slog.Logger
	ignored once.Set[string] // the types that the log has
	matched once.Set[string] // the first routing keys that a pattern has matched, for the letter of a conflict
}

// handler is a user's func, with what its queue needs to dispatch to it.
type handler struct {
	assembly.Handler

	topic    string     // the Name of its Topic
	binding  wire.Route // only with Config.Exchange
	optional bool       // only Topic.Metadata declares the Type, so a message need not have it
	empty    bool       // its value has no data, as struct{}
	shape    string     // see shapeDigest
	typeFrom inbox.Key  // nil for the default
	envelope typeReader // nil unless the codec has the type

	match     Match // only on the shared queue
	isPattern bool  // its binding to the shared queue has a wildcard

	key         inbox.Key // nil for the default
	fingerprint *Fingerprint
	onFailure   *FailureHandler
	middleware  chain
}

// add refuses a handler that cannot share the queue with the others.
func (q *queue) add(h *handler, o Options) error {
	if o.Tombstones {
		if q.tombstones != nil {
			return errors.New("a tombstone has no type: set Tombstones for only one handler of the topic")
		}
		q.tombstones = h
	}
	q.ignoresTombstones = q.ignoresTombstones || o.IgnoreTombstones
	if len(q.handlers) == 0 {
		q.options, q.handlers = o, []*handler{h}
		return q.parseLane()
	}

	first, shared := q.handlers[0], q.options
	sameOrder := o.Order == shared.Order || o.Order != nil && shared.Order != nil && *o.Order == *shared.Order
	isTaken := slices.ContainsFunc(q.handlers, func(other *handler) bool { return other.Type == h.Type })
	switch {
	case isTaken && !q.shared: // see checkOverlaps
		return errors.New("the topic already has a handler: call both functions from one, or give each Topic its own Type")
	case ruleText(h.typeFrom) != ruleText(first.typeFrom):
		return errors.New("its handlers share a queue: give their Topics the same TypeFrom")
	case ruleText(h.key) != ruleText(first.key):
		return fmt.Errorf("its handlers share their claims, but have the key rules %q and %q: give them the same Key, "+
			"or the same name in KeyBy and each a Type", ruleText(first.key), ruleText(h.key))
	case o.Selector != shared.Selector:
		return errors.New("its handlers share a queue: give them the same Selector, which selects all their types")
	case o.MaxDelay != shared.MaxDelay:
		return errors.New("its handlers share a queue: give them the same MaxDelay")
	case o.Lane != shared.Lane:
		return errors.New("its handlers share a queue: give them the same Lane, which can name several sources")
	case o.PassDeadLetters != shared.PassDeadLetters || o.IndependentLanes != shared.IndependentLanes:
		return errors.New("its handlers share a queue: give them the same PassDeadLetters and IndependentLanes")
	case !sameOrder || o.MaxAttempts != shared.MaxAttempts || o.Concurrency != shared.Concurrency ||
		o.IgnoreOtherTypes != shared.IgnoreOtherTypes:
		return errors.New("its handlers share a queue: give them the same Order, MaxAttempts, Concurrency and IgnoreOtherTypes")
	}
	q.handlers = append(q.handlers, h)

	return nil
}

func ruleText(k inbox.Key) string {
	if k == nil {
		return ""
	}

	return k.String()
}

// typed reports whether the type of a message matters.
func (q *queue) typed() bool { return len(q.handlers) > 1 || q.handlers[0].Type != "" }

// typeOf returns "" for a message without a type.
func (q *queue) typeOf(m inbox.Message) (string, error) {
	if q.shared {
		return q.typeByRoute(m)
	}

	return q.declaredTypeOf(m)
}

// declaredTypeOf reads the type from the place that the Topics name.
func (q *queue) declaredTypeOf(m inbox.Message) (string, error) {
	if rule := q.handlers[0].typeFrom; rule != nil {
		return q.typeBy(rule, m)
	}

	for _, h := range q.handlers {
		if h.envelope == nil {
			continue
		}
		if kind := h.envelope.messageType(forCodec(m)); kind != "" {
			return kind, nil
		}
	}

	value, _ := m.Header(rabbit.MetadataType)
	if kind, _ := inbox.HeaderText(value); kind != identity.AMQP10Type {
		return kind, nil
	}

	return "", nil
}

// handlerFor returns inbox.Skip for a type that is ignored, and a permanent error for any other without a handler.
func (q *queue) handlerFor(m inbox.Message) (*handler, error) {
	if letter.IsTombstone(m) && !letter.IsEmptyEvent(keyByType{queue: q}, m) {
		return q.tombstoneHandler()
	}
	if !q.typed() {
		return q.handlers[0], nil
	}

	kind, err := q.typeOf(m)
	if err != nil {
		return nil, err
	}

	h, err := q.handlerOf(kind, m)
	if kind == "" {
		err = identity.ExplainFraming(err, m.Body())
	}

	return h, err
}

// typePlaces says where each broker has the type of a message, unless Topic.TypeFrom is set.
const typePlaces = "the property type (RabbitMQ), JMSType (JMS) or the header " + rabbit.MetadataType + " (other brokers)"

// find returns the handler of a type, or nil.
func (q *queue) find(kind string) *handler {
	for _, h := range q.handlers {
		if !q.typed() || h.Type == kind || kind == "" && h.optional && len(q.handlers) == 1 {
			return h
		}
	}

	return nil
}

// ignores reports whether a message whose type has no handler is acknowledged.
func (q *queue) ignores(kind string, m inbox.Message) bool {
	if q.shared {
		return kind != "" && q.ignoresRoute(arrivalRoute(m))
	}

	return kind != "" && q.options.IgnoreOtherTypes
}

// handlerOf is handlerFor for a type that was read already.
func (q *queue) handlerOf(kind string, m inbox.Message) (*handler, error) {
	if h := q.find(kind); h != nil {
		return h, nil
	}

	switch {
	case q.ignores(kind, m):
		q.noteIgnored(kind)
		return nil, inbox.Skip
	case q.shared:
		return nil, unfit(q.errNoHandlerAt(arrivalRoute(m)))
	case kind == "":
		return nil, unfit(fmt.Errorf("the message has no type in %s, and the handlers of %q take %q: send the "+
			"type, set Topic.TypeFrom, or add a handler whose Topic has no Type",
			cmp.Or(ruleText(q.handlers[0].typeFrom), typePlaces), q.topic, q.kinds()))
	}

	return nil, unfit(fmt.Errorf("the message has the type %.200q, and the handlers of %q take %q: add a "+
		"handler for it, or set Options.IgnoreOtherTypes", kind, q.topic, q.kinds()))
}

// unfit returns the error of a message that no handler can take. It becomes a dead letter at once.
func unfit(err error) error { return inbox.Permanent(letter.Unfit(err)) }

func (q *queue) kinds() (all []string) {
	for _, h := range q.handlers {
		all = append(all, h.Type)
	}

	return all
}

// noteIgnored logs each of the first types that are ignored, so that one which should have a handler can be found.
func (q *queue) noteIgnored(kind string) {
	const most = 100

	kind = fmt.Sprintf("%.200s", kind)
	if q.ignored.FirstWithin(most, kind) {
		q.logger.Info("messages of a type without a handler are ignored", "topic", q.topic, "type", kind)
	}
}

// accept returns the handler of a message that may run.
func (q *queue) accept(msg *message.Message) (*handler, error) {
	h, err := q.handlerFor(viewOf(msg))
	if err == nil && q.lane != nil {
		err = q.checkLane(msg)
	}

	return h, err
}

// handle runs the handlers of one message, in the transaction of its claim.
func (q *queue) handle(msg *message.Message) ([]*message.Message, error) {
	h, err := q.accept(msg)
	if err != nil {
		return nil, err
	}

	ctx := msg.Context() // the handler may replace it
	if h.isPattern {
		const most = 1000
		q.matched.FirstWithin(most, msg.Metadata[wire.MetadataRoutingKey])
	}
	if handlers := q.severalHandlers(msg); handlers != nil {
		return nil, q.runEach(ctx, handlers, msg)
	}

	run := q.enter(ctx, h)
	if err := run(ctx, []*message.Message{msg}); err != nil {
		return nil, err
	}

	return nil, settle.SkipIfIgnored(txn.From(ctx))
}

// severalHandlers returns nil unless more than one handler runs for a message.
func (q *queue) severalHandlers(msg *message.Message) []*handler {
	if !q.shared || letter.IsTombstone(viewOf(msg)) {
		return nil
	}
	if handlers, _ := q.handlersByRoute(viewOf(msg)); len(handlers) > 1 {
		return handlers
	}

	return nil
}

// handleCall runs the handler of a call.
func (q *queue) handleCall(msg *message.Message) ([]*message.Message, error) {
	h, err := q.accept(msg)
	if err != nil {
		return nil, calls.NotMade(err)
	}

	run := q.enter(msg.Context(), h)
	return nil, run(msg.Context(), []*message.Message{msg})
}

// enter notes a handler in the transaction of ctx, and returns the func that runs it inside its middleware.
func (q *queue) enter(ctx context.Context, h *handler) func(ctx context.Context, msgs []*message.Message) error {
	if tx := txn.From(ctx); tx != nil { // a call has none
		tx.AllowIdle()
		tx.Handler = h.Type
	}

	if len(h.middleware) == 0 {
		return h.Run
	}

	return func(ctx context.Context, msgs []*message.Message) error {
		began, err := h.middleware.run(ctx, Incoming{Topic: cmp.Or(h.topic, q.topic), Messages: msgs}, func(ctx context.Context) error {
			return h.Run(ctx, msgs)
		})
		if q.calls && !began {
			return calls.NotMade(err)
		}

		return err
	}
}
