package service

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Topic is a named stream of values of one type.
type Topic[T any] struct {
	// Name of the topic. Config.Router.Topics maps it to an exchange and a queue. Required.
	Name string
	// Codec reads and writes the body. Defaults to JSON; a Topic[[]byte] has the body as it is.
	Codec Codec[T]
	// EventID returns the event_id to publish a value with. Consumers take equal IDs on one topic for duplicates.
	// An ID that returns to a topic that it came through is replaced. Defaults to a new ID for each Publish.
	EventID func(v T) string
	// Group returns the group in which the outbox numbers a value, for consumers with Options.Order. Defaults to none.
	Group func(v T) string
	// Stream names the counter of each Group. Give one name to all topics that reach the same ordered consumer, and
	// keep it when Name changes. Defaults to Name.
	Stream string
	// Metadata has headers and AMQP properties for all published messages, such as rabbit.MetadataType. Defaults to none.
	Metadata map[string]string
}

// Publish writes v to the outbox, in the transaction of a handler or of [App.InTx]. It is sent after the commit.
func (t Topic[T]) Publish(ctx context.Context, app *App, v T) error {
	if t.Name == "" {
		return errors.New("publish: the topic has no Name: set it")
	}
	if scope := txn.ScopeOf(ctx); scope.Later == nil && scope.Tx == nil {
		return driver.ConfigErrorf("publish", "the context for %q has no transaction: pass that of the handler, or use app.InTx", t.Name)
	}

	msg, err := t.Message(ctx, v)
	if err != nil {
		return err
	}

	return app.outbox.Publish(t.Name, msg)
}

// Message encodes v as Publish does. Use it to add headers, to schedule a message, or in calls.Config.Find.
func (t Topic[T]) Message(ctx context.Context, v T) (*message.Message, error) {
	msg, err := t.encode(ctx, v)
	if err != nil {
		return nil, err
	}
	outbox.Declare(msg, rabbit.MetadataExpiration, delay.DelayedUntilKey)

	if t.Group != nil {
		group := t.Group(v)
		if strings.Trim(group, " \t") == "" {
			return nil, fmt.Errorf("encode %T for %q: Group returned nothing: give every value a group", v, t.Name)
		}
		msg.Metadata.Set(order.GroupHeader, group)
	}
	if t.Stream != "" {
		msg.Metadata.Set(order.StreamHeader, t.Stream)
	}

	return msg, nil
}
