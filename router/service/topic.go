package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/message/encodetrace"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Topic is a named stream of values of one type.
type Topic[T any] struct {
	// Name of the topic: a queue, or with Config.Exchange a routing key. Required.
	Name string
	// Type tells this Topic's messages from others with the same Name. It is published as the AMQP property or JMSType,
	// and a handler gets only messages that have it. Defaults to rabbit.MetadataType in Metadata; without both, a topic's
	// only handler gets every message.
	Type string
	// TypeFrom says where other producers put the type, as a key rule, such as "header:__TypeId__" or "json:/pattern".
	// Defaults to the type of a CloudEvent with that codec, and to the AMQP property.
	TypeFrom string
	// Codec reads and writes the body. Defaults to JSON; a Topic[[]byte] has the body as it is.
	Codec Codec[T]
	// EventID returns the event_id to publish a value with. Consumers take equal IDs on one topic for duplicates.
	// Number a recurring event: if a handler passes its incoming ID on to a topic that this ID has already been on,
	// the event gets a new ID. Defaults to a new ID for each Publish.
	EventID func(v T) string
	// Group returns the group in which the outbox numbers a value, for consumers with Options.Order. Defaults to none.
	Group func(v T) string
	// RecordKey returns the record key on Kafka, or the JMSXGroupID on a JMS broker with groups, whose order the broker
	// keeps. Other brokers ignore it. Nothing is numbered. An empty result means the default. Defaults to the Group.
	RecordKey func(v T) string
	// Stream names the counter of each Group. Give one name to all topics that reach the same ordered consumer, and
	// keep it when Name changes. Defaults to Name.
	Stream string
	// Metadata has headers and AMQP properties for all published messages, such as rabbit.MetadataType. A TTL in
	// rabbit.MetadataExpiration starts when the relay sends. Only RabbitMQ and JMS brokers have one: on others the
	// message is set aside, so send a deadline that the handler checks. Defaults to none.
	Metadata map[string]string
	// ConsumerDeclares leaves the topic's queue or exchange to its consumer, such as a Spring or Celery application.
	// Publishing declares nothing, and events wait in the outbox until a queue takes them. It applies to
	// RabbitMQ, Kafka, and Artemis with the right "manage"; ActiveMQ's queues have no settings that could differ.
	// For Spring's JSON converter, also name the class with Type and TypeFrom; Spring's default converter returns a byte[].
	// Defaults to false: publishing declares what is missing.
	ConsumerDeclares bool
}

// Publish writes v to the outbox, in the transaction of a handler or of [App.InTx]. It is sent after the commit.
// With pgxinbox, it costs a handler no round trip if no statement follows, see outbox.Outbox.Publish.
//
// Any other context is refused. On a handler's goroutine, that fails the run even if the error is ignored.
func (t Topic[T]) Publish(ctx context.Context, app *App, v T) error {
	msg, err := t.publishable(ctx, app, "Topic.Publish", v)
	if err != nil {
		return err
	}

	return app.outbox.Publish(t.Name, msg)
}

// publishable is Message for a topic and a context that can publish. method names the caller in the log.
func (t Topic[T]) publishable(ctx context.Context, app *App, method string, v T) (*message.Message, error) {
	if t.Name == "" {
		return nil, errors.New("publish: the topic has no Name: set it")
	}
	if err := app.checkRoutable(t.Name, t.Type, t.TypeFrom); err != nil {
		return nil, err
	}
	if err := checkScope(ctx, "publish", t.Name); err != nil {
		return nil, app.refuseWrite(method, err)
	}

	return t.Message(ctx, v)
}

// checkScope refuses a context that belongs to no handler and no transaction.
func checkScope(ctx context.Context, op, name string) error {
	if scope := txn.ScopeOf(ctx); scope.Later == nil && scope.Tx == nil {
		return driver.ConfigErrorf(op, "the context for %q has no transaction: pass that of the handler, or use app.InTx", name)
	}

	return nil
}

func (a *App) refuseWrite(method string, err error) error {
	if a == nil { // as in a unit test that calls a handler directly
		return join.RefuseWrite(nil, method, err)
	}

	return outboxlink.Of(a.outbox).Refusals.Refuse(a.config.Logger, method, err)
}

// Message encodes v as Publish does. Use it in calls.Config.Find, or for the outbox in a transaction of your own.
func (t Topic[T]) Message(ctx context.Context, v T) (*message.Message, error) {
	msg, err := t.encode(ctx, v)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(t.setType(msg), addOutgoing(ctx, msg)); err != nil {
		return nil, fmt.Errorf("encode %T for %q: %w", v, t.Name, err)
	}
	outbox.Declare(msg, rabbit.MetadataExpiration, delay.DelayedUntilKey)

	if t.Group != nil {
		group := t.Group(v)
		if strings.Trim(group, " \t") == "" {
			return nil, fmt.Errorf("encode %T for %q: Group returned nothing: give every value a group", v, t.Name)
		}
		msg.Metadata.Set(order.GroupHeader, group)
	}
	if t.RecordKey != nil {
		setDefault(msg, wire.HeaderSendKey, t.RecordKey(v))
	}
	if t.Stream != "" {
		msg.Metadata.Set(order.StreamHeader, t.Stream)
	}
	if t.ConsumerDeclares {
		msg.Metadata.Set(wire.HeaderConsumerDeclares, t.Name)
	}
	if hook := encodetrace.From(ctx); hook != nil {
		hook(t.traceEvent(msg, v))
	}

	return msg, nil
}

func (t Topic[T]) traceEvent(msg *message.Message, v T) encodetrace.Event {
	e := encodetrace.Event{Topic: t.Name, Message: msg, Value: v}
	if eventID := t.EventID; eventID != nil {
		e.EventID = func() string { return eventID(v) }
		e.EventIDAt = reflect.ValueOf(eventID).Pointer()
	}

	return e
}

// Decode is the inverse of [Topic.Message], for a [Middleware] or a test. ok is false for a Kafka record without a value,
// and for a message that a handler of this Topic would not get because of its type.
func (t Topic[T]) Decode(msg *message.Message) (v T, ok bool, err error) {
	h, err := t.newHandler()
	if err != nil {
		return v, false, err
	}

	q := queue{topic: t.Name, handlers: []*handler{h}}
	if found, _ := q.handlerFor(viewOf(msg)); found == nil {
		return v, false, nil
	}
	v, err = t.decode(msg)

	return v, err == nil, err
}

func (t Topic[T]) declaredType() string { return cmp.Or(t.Type, t.Metadata[rabbit.MetadataType]) }

// typeRule returns TypeFrom, or nil for the default.
func (t Topic[T]) typeRule() (inbox.Key, error) {
	if other := t.Metadata[rabbit.MetadataType]; other != "" && other != t.declaredType() {
		return nil, fmt.Errorf("Type is %q, but Metadata has the type %q: set only Type", t.Type, other)
	}
	if t.TypeFrom == "" {
		return nil, nil
	}

	rule, err := inbox.ParseKey(t.TypeFrom)
	if err != nil {
		return nil, fmt.Errorf("TypeFrom: %w", err)
	}

	return rule, nil
}

// setType writes the type where a handler of this topic reads it.
func (t Topic[T]) setType(msg *message.Message) error {
	rule, err := t.typeRule()
	if err != nil || t.Type == "" {
		return err
	}

	msg.Metadata.Set(rabbit.MetadataType, t.Type)
	if rule == nil {
		return nil
	}

	if name, ok := strings.CutPrefix(rule.String(), "header:"); ok && !strings.ContainsAny(name, `,"`) {
		setDefault(msg, name, t.Type)
	}
	if found, _ := inbox.ReadKey(rule, viewOf(msg)); found.Key != t.Type {
		return fmt.Errorf("Type is %q, but %s has %q: put the type there, in the value or in Metadata", t.Type, rule, found.Key)
	}

	return nil
}
