package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/internal/assembly"
)

// Options of one handler. The zero value works.
type Options struct {
	// Key is the rule for the idempotency key, such as "json:/id", see docs/guides/keys.md. Defaults to the header event_id,
	// then source and id of a CloudEvent, then the message ID.
	Key string
	// KeyFunc is a rule in code, in place of Key: [Topic.KeyBy], or inbox.KeyFunc. Defaults to none.
	KeyFunc inbox.Key
	// Fingerprint tells a copy from another message with the same key, see [Topic.FingerprintBy]. Defaults to the body.
	Fingerprint *Fingerprint
	// Middleware runs inside that of the Config. [Chain] joins several. Defaults to none.
	Middleware Middleware
	// Match is [MatchAll] or [MatchRest], for a handler whose routing key or pattern overlaps with another on the queue of
	// Config.Exchange. Defaults to none: Run refuses an overlap of two such handlers.
	Match Match
	// IgnoreOtherTypes acknowledges a message whose type has no handler. A message without a type is never ignored.
	// In a rolling deploy, the message waits for a release that has its handler. Deploy that before a producer in another
	// program. Other readers of the queue lose an ignored message, so a shared queue needs a Selector. Defaults to
	// false: it becomes a dead letter.
	IgnoreOtherTypes bool
	// MaxAttempts before a message becomes a dead letter. Defaults to 12.
	MaxAttempts int
	// OnFailure runs in place of making a dead letter, see [Topic.OnFailure]. Defaults to none.
	OnFailure *FailureHandler
	// Concurrency is the number of messages that one instance handles at once. A batch handler cannot have one.
	// On RabbitMQ, 1 also means a prefetch of 1, unless service.Config sets Concurrency: 1. A requeued message then keeps
	// its place, but each message waits for the broker, which can cost a fast handler a third of its rate. To prefetch
	// 20, set Router.Prefetch of service.Config to rabbit.ReadAhead.
	// Defaults to the Concurrency of service.Config, or 100 messages with HandleCall.
	Concurrency int
	// Order handles the messages of each group in the order of their numbers, see package order.
	// Only Handle can have one. Defaults to none.
	Order *order.Config
	// Lane is a rule in the syntax of Key, such as "json:/order", or [WholeQueue]. The messages with one value run one at a
	// time and in the order of their queue, also through retries, dead letters, deploys and crashes, while other values go
	// on. One instance at a time then reads the queue. A message in which the rule finds nothing becomes a dead letter. It
	// needs RabbitMQ, by its URL or with package sekaliamqp, see docs/guides/ordering.md. Defaults to none.
	Lane string
	// IndependentLanes declares that this queue's messages may overtake the messages of other queues with the same Lane, or be
	// overtaken by them. Defaults to false: Run refuses two such queues, because a lane keeps the order only within one.
	IndependentLanes bool
	// PassDeadLetters lets the later messages of a lane run when one has become a dead letter. A redrive then runs the
	// letter after them. Setting it opens the lanes that wait already, and leaves their letters as they are.
	//
	// Without it, the later messages are stored in the database, without a limit, and no command runs one of them ahead of
	// the letter. Other lanes go on. The lane goes on waiting while the letter is parked or edited, and while its redrive
	// fails or is retried. If the letter is merged into another letter of its event, the lane waits for that letter.
	// "sekali status" reports the letter at once, and the lane after MaxDelay, even if the letter is parked.
	//
	// The lane opens when a redrive succeeds or is skipped, or when the letter is discarded or erased. A discard or an
	// erasure also drops the stored copies of the message, but a copy that arrives later runs. A corrected resend runs at
	// its own place in the lane, so edit the letter to keep the order. No lane opens during a disaster recovery.
	//
	// A lane belongs to one consumer, so the same key goes on in another topic. A letter holds nothing if its key was
	// processed, as with a conflict, if it was pending after [NotYet], if no running release has a handler for its type or
	// tombstone, if its lane is [WholeQueue], or if the broker has made it, as when a TTL ends. A crash or a failed write can
	// make a message a letter again before the redrive of its first letter has run. Redrive that second letter too, which
	// only resolves it.
	//
	// Defaults to false: a lane waits behind its dead letter, see docs/guides/ordering.md.
	PassDeadLetters bool
	// MaxDelay is how long messages may wait in the queue before "sekali status" calls the consumer behind. A negative
	// value allows any backlog. Defaults to 5 min, and with a Selector to any backlog.
	MaxDelay time.Duration
	// Selector is a JMS message selector, such as "JMSType = 'paid'", for a queue that other applications read, too. It
	// needs ActiveMQ or Artemis, see docs/guides/jms.md. Defaults to none: all messages.
	Selector string
	// Tombstones runs the handler for Kafka's tombstones, too, with the zero value: check [Tombstone] first. One handler
	// of a topic can have it. Defaults to false: they become dead letters.
	Tombstones bool
	// IgnoreTombstones acknowledges the topic's tombstones without an effect. Defaults to false.
	IgnoreTombstones bool
}

// route is the consumer of one topic, with the queue that its func dispatches to.
type route struct {
	assembly.Route

	queue *queue
}

// Handle sets the handler of a topic. What fn writes and publishes with its context takes effect once for each key.
// After an error, that is rolled back and retried. A body that cannot be decoded becomes a dead letter.
//
// With [Config.Exchange], all handlers of Handle share a queue. Without it, Topics with one Name and different Types do.
// Such handlers also share their claims and their ordering, so their Options must agree, except for Match, Middleware,
// OnFailure, Fingerprint and the func of KeyBy.
//
// [App.Run] reports wrong arguments. Handle panics if Run was called already.
func Handle[T any](app *App, topic Topic[T], fn func(ctx context.Context, v T) error, o Options) {
	add(app, topic, o, fn == nil, app.singleRoute(topic.Name), func(ctx context.Context, msgs []*message.Message) error {
		v, err := topic.receive(app, msgs[0])
		if err != nil {
			return err
		}

		return fn(ctx, v)
	})
}

// HandleBatch is Handle for many messages in one transaction, see docs/guides/batches.md. fn can name those that fail with
// inbox.Failures. The messages of one transaction agree in the headers of Config.Propagate, so a header that differs in
// each message ends batching. fn gets a request alone, so that it can reply.
//
// After a shutdown, RabbitMQ can redeliver a few hundred acknowledged messages, which are skipped.
//
// A message that cannot succeed in a batch runs alone, with the same fn and the usual retries. Up to 32 such messages run at
// once, or one if the service's Concurrency is 1. Retried messages always run alone, and so do all messages in observe mode
// or with Already.
//
//   - If fn returns inbox.Failures, the named messages run alone, and the others together.
//   - If fn returns [RetryAfter], the messages in Failures, or else all messages, use an attempt, wait, and then run alone.
//   - After another error, a panic or a timeout, the batch is split until the failing part has at most 8 messages, which run
//     alone.
//   - After a deadlock or a serialization failure, the batch is tried three times, and then split.
//   - If the connection or the reply to COMMIT is lost, the messages run alone, and the committed ones are skipped.
//   - If fn ends the transaction itself, all messages become dead letters.
//   - If a message crashes the process, the messages of its batch run alone after two crashes.
func HandleBatch[T any](app *App, topic Topic[T], fn func(ctx context.Context, values []T) error, o Options) {
	r := route{queue: app.newQueue(topic.Name)}
	r.Batch = r.queue.handleBatch

	add(app, topic, o, fn == nil, r, func(ctx context.Context, msgs []*message.Message) error {
		values, failures := make([]T, len(msgs)), inbox.Failures{}
		for i, msg := range msgs {
			var err error
			if values[i], err = topic.receive(app, msg); err != nil {
				failures[i] = err
			}
		}
		if len(failures) > 0 {
			return failures
		}

		return withoutSuccesses(fn(ctx, values))
	})
}

// HandleCall is Handle for a request to another service, see docs/guides/calls.md. No transaction is open while fn runs.
// Its result is published to answers, unless that topic has no Name. A call has its queue to itself.
//
// What fn publishes commits with its result; PublishAt and Cancel are not available. If fn opens a transaction with
// InTx, what it writes and publishes there commits at once, and again if the call is retried.
func HandleCall[T, A any](
	app *App, topic Topic[T], answers Topic[A], fn func(ctx context.Context, v T) (A, error), c calls.Config, o Options,
) {
	r := app.callRoute(topic.Name, c)
	r.PublishTo = answers.Name

	add(app, topic, o, fn == nil, r, func(ctx context.Context, msgs []*message.Message) error {
		v, err := topic.receive(app, msgs[0])
		if err != nil {
			return calls.NotMade(err)
		}

		result, err := fn(ctx, v)
		if err != nil || answers.Name == "" {
			return err
		}

		return answers.Publish(ctx, app, result)
	})
}

// FindBy makes a calls.Config.FindBy for the topics of a [HandleCall]. find returns the answer that the handler would
// have returned for v, or found is false if the other service has done nothing for it.
//
// Search by a value that is the same if the publisher of v runs again after a restore: an order number, or a [NewID].
func FindBy[T, A any](
	topic Topic[T], answers Topic[A], find func(ctx context.Context, v T) (answer A, found bool, err error),
) func(ctx context.Context, request *message.Message) (*message.Message, error) {
	if find == nil {
		return nil
	}

	return func(ctx context.Context, request *message.Message) (*message.Message, error) {
		v, err := topic.decode(request)
		if err != nil {
			return nil, err
		}

		answer, found, err := find(ctx, v)
		if err != nil || !found {
			return nil, err
		}
		if answers.Name == "" { // nothing is published
			return message.NewMessage("", nil), nil
		}

		return answers.Message(ctx, answer)
	}
}

func (a *App) singleRoute(topic string) route {
	r := route{queue: a.newQueue(topic)}
	r.Single = r.queue.handle

	return r
}

func (a *App) callRoute(topic string, c calls.Config) route {
	c.Logger = cmp.Or(c.Logger, a.config.Logger)
	r := route{queue: a.newQueue(topic)}
	r.CallConfig = c
	r.Call = r.queue.handleCall
	r.queue.calls = true

	return r
}

func (a *App) newQueue(topic string) *queue {
	stack := a.config.Router.Stack
	return &queue{
		topic: topic, propagate: a.config.Propagate, logger: a.config.Logger,
		fallback: stack.Fingerprint, ignoresTombstones: stack.IgnoreTombstones,
	}
}

// add gives a handler to the queue of its topic, or records why it cannot.
func add[T any](a *App, topic Topic[T], o Options, isNil bool, r route, run func(context.Context, []*message.Message) error) {
	if a.life.Load() != nil {
		panic(fmt.Sprintf("handle %q: Run was called already: add all handlers before", topic.Name))
	}

	a.refused = append(a.refused, addHandler(a, topic, o, isNil, r, run))
}

func addHandler[T any](a *App, topic Topic[T], o Options, isNil bool, r route, run func(context.Context, []*message.Message) error) error {
	h, typeErr := topic.newHandler()
	h.Run = run
	h.fingerprint = o.Fingerprint
	h.match = o.Match
	h.onFailure = o.OnFailure
	if o.OnFailure != nil {
		h.RunFailure = o.OnFailure.run
	}
	h.empty = topic.isEmpty()
	h.shape = topic.shape()
	h.middleware, _ = Chain(Chain(a.config.Middleware...), o.Middleware).(chain)

	r.Topic = topic.Name
	routeErr := a.checkRoute(r, o, isNil)
	if routeErr == nil && a.config.Exchange != "" {
		routeErr = a.config.bind(&r, h, topic.Type != "" || topic.TypeFrom != "")
	}
	if routeErr == nil && o.Match != 0 && !r.queue.shared {
		routeErr = errors.New("Match is for the routing keys of Handle with Config.Exchange, which share a queue: remove it")
	}

	var keyErr error
	h.key, keyErr = o.keyOf(r.queue.shared)

	if err := cmp.Or(routeErr, keyErr, typeErr, a.addRoute(r, h, o)); err != nil {
		return fmt.Errorf("handle %q: %w", topic.Name, err)
	}

	return nil
}

// newHandler returns a handler that knows only which type of message it takes. It is not nil after an error.
func (t Topic[T]) newHandler() (h *handler, err error) {
	h = &handler{topic: t.Name, optional: t.Type == ""}
	h.Type = t.declaredType()
	h.envelope, _ = t.codec().(typeReader)
	h.typeFrom, err = t.typeRule()

	return h, err
}

func (a *App) checkRoute(r route, o Options, isNil bool) error {
	switch {
	case r.Topic == "":
		return errors.New("the topic has no Name: set it")
	case isNil:
		return errors.New("the handler is nil")
	case o.Match < 0 || o.Match > MatchRest:
		return fmt.Errorf("Match is %d: must be MatchAll or MatchRest", o.Match)
	case o.Tombstones && r.Call != nil:
		return errors.New("a call cannot take Tombstones: use Handle, and publish a request from there")
	case o.Order != nil && r.Single == nil:
		return errors.New("batches and calls cannot have an Order: use Handle")
	case o.Order != nil && o.Lane != "":
		return errors.New("with Order, the messages' numbers keep their order already: remove Lane")
	case o.Order != nil && o.PassDeadLetters:
		return errors.New("with Order, a group needs every number, so it waits for a dead letter: remove PassDeadLetters")
	}

	return nil
}

func (a *App) addRoute(added route, h *handler, o Options) error {
	i := slices.IndexFunc(a.routes, func(r route) bool { return r.Topic == added.Topic })
	if i < 0 {
		i, a.routes = len(a.routes), append(a.routes, added)
	} else if r := a.routes[i]; (r.Single == nil || added.Single == nil) && (r.Batch == nil || added.Batch == nil) {
		return errors.New("the topic already has a handler, and several can share its queue only if all use Handle, or " +
			"all use HandleBatch: use another topic")
	}

	r := &a.routes[i]
	if err := r.queue.add(h, o); err != nil {
		return err
	}

	a.releases.Set(a.broker.Queue(r.Topic), a.withReading(r.queue.handlersOfRelease(), r.queue.options))

	r.Handlers = append(r.Handlers, &h.Handler)
	if a.config.Exchange != "" && !slices.Contains(r.Bound, h.binding.String()) {
		r.Bound = append(r.Bound, h.binding.String())
	}
	r.Config.Tombstones = r.queue.tombstones != nil
	r.Config.IgnoreTombstones = r.Config.IgnoreTombstones || o.IgnoreTombstones
	r.Config.MaxDelay, r.Config.Selector = o.MaxDelay, o.Selector
	r.Config.MaxAttempts, r.Config.Concurrency, r.Config.Key = o.MaxAttempts, o.Concurrency, h.key
	if h.onFailure != nil {
		r.FailureHandlers = r.queue.failureHandler
	}
	if o.Order != nil {
		r.Config.Order = a.order.By(*o.Order)
	}
	if r.queue.typed() || h.empty || h.typeFrom != nil {
		r.Config.Key = keyByType{Key: cmp.Or(h.key, a.config.Router.Stack.Key, inbox.DefaultKey), queue: r.queue}
	}
	if h.fingerprint != nil || h.typeFrom != nil {
		r.Config.Fingerprint = r.queue
	}

	return nil
}
