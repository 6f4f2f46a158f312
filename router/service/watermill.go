package service

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/internal/mill"
)

// Watermill in place of the broker's URL runs a service on the subscribers and publishers of a Watermill application, as
// middleware.Attach does, see docs/guides/watermill.md. Retries and dead letters wait in the database. Concurrency defaults to 1.
//
// # Checks at the start
//
// The start inspects the router's middleware, subscribers and publishers, and returns all refusals together before it
// subscribes. Each refusal names its handlers, the reason and the fix. It refuses:
//
//   - a subscriber or publisher that is known to lose messages, unless Config.AllowLoss accepts that [Loss];
//   - a subscriber that gives each instance its own subscription, queue or group, unless its handler has EveryInstance;
//   - a subscriber that may deliver in order, unless its handler has a PoisonQueue without a filter, a lane or [NoLane];
//   - two handlers that compete for one queue or group with different claims;
//   - watermill-amqp's CorrelatingMarshaler, until you choose a Key;
//   - a CQRS event group without [DeclareTypes].
//
// A check that cannot tell gives a warning. "sekali status" repeats those about lost messages as notices.
//
// The checks read private fields, also through the fields of decorators. Behind a decorator with several targets, a refusal
// becomes a warning. They cannot see the following cases, so check them yourself:
//
//   - Pub/Subs other than those for AMQP, Kafka, NATS, Redis and SQL. On SQS and Google Cloud, only the order or the
//     concurrency is checked. A subscriber needs a durable queue or group that all instances share, and a publisher must
//     wait for the broker's confirm.
//   - A Pub/Sub inside a closure, map or slice.
//   - Queue names that differ between instances, if a subscriber decorator of yours may change the topic.
//   - Stock middleware that your own functions call.
//   - A deduplicating decorator between a bus and [App.Publisher], which can drop the event of a retry.
//
// # New groups and queues
//
// Two handlers of one topic need a queue or group each. If they do the same job, they may instead share a queue or group,
// and one HandlerConfig.Consumer.
//
// Depending on its settings, a new group replays the topic's history, or skips the traffic before its first start. No claim
// protects those old messages. So hold the producers, let the old reader catch up, and stop it. Then create the new group
// or queue for each topic, let the producers go on, and deploy. This creates it:
//
//	RabbitMQ        delete the old queue, unless another handler keeps it; call SubscribeInitialize with the new config
//	Kafka           kafka-consumer-groups.sh --bootstrap-server HOST --group GROUP --topic TOPIC
//	                --reset-offsets --to-latest --execute
//	Redis           XGROUP CREATE TOPIC GROUP $ MKSTREAM
//	JetStream       create the durable consumer with DeliverNewPolicy
//	watermill-sql   copy the old group's row in the table of offsets
//
// If you cannot hold the producers, create the new group or queue first, under a new name, and stop the old reader once it
// has passed that point. Nothing is lost, but the messages in between run twice.
//
// # Notes on Pub/Subs
//
// On JetStream, create the durable consumer first, and subscribe with nats.Bind and nats.ManualAck. If nats.go has created
// the consumer, a clean shutdown of that instance deletes it, and its position.
//
// Sekali's tests do not run on Amazon SQS, which allows ten attributes for a message. Watermill's UUID takes one, and the
// outbox adds four or five, besides the headers for traces and KeepSent. An event with more stays in the outbox. To make
// room, let your marshaler omit the attributes that begin with "sekali_cause", but keep event_id. "sekali explain" and
// "sekali recover" then lack the chain of causes. On a FIFO queue, let Config.Lane return the value from which you make the
// message group ID.
//
// The comment of package pubsub has notes on Redis Streams, and on the ordering keys of Google Cloud Pub/Sub.
const Watermill = mill.Name

// HandlerConfig configures one handler of a Watermill router, in Config.Handlers. The zero value works.
type HandlerConfig struct {
	Options

	// Consumer is the name of the handler's claims. Set it after a rename, and for handlers that compete for the messages
	// of one queue; the other settings of one such handler apply to all. Defaults to the handler's name.
	Consumer string
	// Call makes the handler a request to another service, as [HandleCall] does. The messages that it returns or publishes
	// commit with its result. Defaults to nil: it runs in a transaction.
	Call *CallConfig
	// EveryInstance is for a handler that needs each message on each instance, such as one that refreshes a cache. It runs as it
	// does without Sekali: it has no claim, stored retries or dead letters, and App.DB runs only its reads. Defaults to true on
	// an exclusive queue of RabbitMQ, and otherwise to false: only one instance handles a message.
	EveryInstance bool
}

var errNoHost = errors.New("the service has a broker of its own: pass service.Watermill to Open")

// NewRouter is message.NewRouter and middleware.Attach in one, for a program that starts the service itself, and for package
// servicetest. Add handlers, middleware, plugins and CQRS processors as usual, and then call [App.Run] or [App.Start] in place of
// the router's Run. The router's Close stops the service. After a refused start, the router's Running blocks.
//
// Package middleware describes how the router's middleware runs. The following sections apply to Attach, too.
//
// A handler runs one message at a time by default, but a call runs up to 100 if its subscriber delivers as many.
//
// # Retries and lanes
//
// Retries and redrives come from the database, so they lack the context values of the subscriber. They keep those that
// Config.Lane has read, if the value is a string, []byte, bool, int, int32, int64, uint64 or time.Time, and its context key
// is a number, a string or an empty struct. The replay of a disaster recovery has none of these values.
//
// With a single active or exclusive consumer and a Concurrency of 1, one message runs at a time across all instances,
// retries and redrives included. The instances share a lease in the database, so after a kill, the next one waits up to 10 s.
//
// # CQRS bodies that cannot be decoded
//
// Such a message becomes a dead letter after one run. While another release runs that may decode it, it waits instead, see
// [DeclareTypes]. For a processor without that declaration, every other build of the program counts as such a release, and
// only the errors of encoding/json, time.Time and Protocol Buffers are recognised. So declare the types if you have a
// marshaler or an UnmarshalJSON of your own, or let it return [Permanent].
//
// # CQRS types that share a key
//
// With a Key such as an order's ID, several event types have one key. They never count as copies of each other, even with
// FingerprintBy. A type that the processor ignores is skipped without a claim. A second type that an event group handles
// becomes a dead letter with the verdict "conflict", so join the header "name" to the key.
//
// Only a run shows whether a type is ignored. So after a conflict of types, the processor gets the message once, with a
// cancelled context, in a transaction that is rolled back. An ignored type can still become such a letter if a middleware
// uses its transaction, if the handler has Call or Order, or if an earlier release has claimed it. A marshaler of your own
// must put the type into a usual header, such as "name".
func (a *App) NewRouter(c message.RouterConfig, logger watermill.LoggerAdapter) (*message.Router, error) {
	switch {
	case a.transport.Host == nil:
		return nil, fmt.Errorf("new router: %w", errNoHost)
	case a.life.Load() != nil:
		return nil, errors.New("new router: Run was called already: add the router and its handlers before")
	}

	r, err := a.transport.Host.NewRouter(c, logger)
	if err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}
	a.config.Router.CloseTimeout = cmp.Or(a.config.Router.CloseTimeout, c.CloseTimeout)

	return r, nil
}

// Middleware marks where the transaction of a Watermill handler begins. Add it to the router after Retry and PoisonQueue, and
// before your own middleware. Package middleware describes both sides of the mark.
func (a *App) Middleware(next message.HandlerFunc) message.HandlerFunc { return mill.Mark(next) }

// Publisher puts the outbox before p, for buses and for handlers that publish themselves. It needs [Watermill]. name is
// stored with unsent messages, so keep it the same in all releases. [App.Close] closes p.
//
// A message with the context of a handler or of [App.InTx] is sent after the commit. Outside of these, a message with
// [AllowPool] in its context is sent at once, unless the start has failed. Any other is refused: if it came from a handler,
// each attempt would send one.
//
// A handler's events gain the metadata event_id, correlation_id, sekali_cause_consumer and sekali_cause_key. Later events
// of a chain also gain sekali_cause_path. [Topic.Publish] and PublishAt use the only publisher, or else the one named
// "default".
//
// A stored message waits for an instance that has its publisher. So a process that only serves routes needs neither Run nor
// Start, if the process of the consumers has a publisher of the same name.
//
// Once an event has failed for five minutes with an unknown error, the relay tries later events. If the broker takes two of
// them, the failing event is set aside, see "sekali outbox list".
//
// [App.Run] reports wrong arguments. Publisher panics if Run was called already.
func (a *App) Publisher(name string, p message.Publisher) message.Publisher {
	if a.life.Load() != nil {
		panic(fmt.Sprintf("publisher %q: Run was called already: add all publishers before", name))
	}
	if a.transport.Host == nil {
		a.refused = append(a.refused, fmt.Errorf("publisher %q: %w", name, errNoHost))
		return a.outbox
	}

	outboxed, err := a.transport.Host.Publishers.Add(name, p)
	a.refused = append(a.refused, err)

	return outboxed
}

func (a *App) hostsRouter() bool { return a.transport.Host != nil && a.transport.Host.HasRouter() }
