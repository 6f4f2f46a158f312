package faults

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// split returns the messages of a batch, or the one message.
func split(msg any) (all []any) {
	switch m := msg.(type) {
	case []*message.Message:
		for _, one := range m {
			all = append(all, one)
		}
	case []amqp.Delivery:
		for _, one := range m {
			all = append(all, one)
		}
	default:
		all = []any{msg}
	}
	return all
}

// join returns what the handler gets. It is the opposite of split.
func join[M any](all []any) M {
	var none M
	var msg any
	switch any(none).(type) {
	case []*message.Message:
		msg = batch[*message.Message](all)
	case []amqp.Delivery:
		msg = batch[amqp.Delivery](all)
	default:
		msg = all[0]
	}
	joined, _ := msg.(M)
	return joined
}

func batch[E any](all []any) []E {
	msgs := make([]E, len(all))
	for i, one := range all {
		msgs[i], _ = one.(E)
	}
	return msgs
}

// envelope returns what a rule for keys sees of a message. It is nil for an event of your own.
func envelope(msg any) inbox.Message {
	switch m := msg.(type) {
	case *message.Message:
		return watermill{m}
	case amqp.Delivery:
		return delivery{m}
	}
	return nil
}

type watermill struct{ *message.Message }

// Header implements inbox.Message.
func (m watermill) Header(name string) (any, bool) { v, ok := m.Metadata[name]; return v, ok }

var _ identity.HeaderLister = (*watermill)(nil)

// HeaderNames implements identity.HeaderLister.
func (m watermill) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(m.Metadata, want, match)
}

// MessageID implements inbox.Message.
func (m watermill) MessageID() string { return m.UUID }

// Body implements inbox.Message.
func (m watermill) Body() []byte { return m.Payload }

type delivery struct{ amqp.Delivery }

// Header implements inbox.Message.
func (d delivery) Header(name string) (any, bool) { v, ok := d.Headers[name]; return v, ok }

var _ identity.HeaderLister = (*delivery)(nil)

// HeaderNames implements identity.HeaderLister.
func (d delivery) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(d.Headers, want, match)
}

// MessageID implements inbox.Message.
func (d delivery) MessageID() string { return d.MessageId }

// Body implements inbox.Message.
func (d delivery) Body() []byte { return d.Delivery.Body }

// receive returns a copy as a broker delivers it, and its context. metadata is that of an event of the user's own type.
// acks notes who settles the copy.
func receive(ctx context.Context, msg any, metadata map[string]string, acks *acks, redelivered bool) (any, context.Context) {
	switch m := msg.(type) {
	case *message.Message:
		received := m.Copy()
		received.Payload = slices.Clone(m.Payload)
		received.SetContext(inbound.WithMetadata(ctx, m.Metadata, received.Metadata))
		return received, received.Context()
	case amqp.Delivery:
		m.Headers, m.Body = maps.Clone(m.Headers), slices.Clone(m.Body)
		m.Acknowledger, m.Redelivered = acks, redelivered
		msg, metadata = m, make(map[string]string, len(m.Headers))
		for name, value := range m.Headers {
			if text, ok := letter.Text(value); ok {
				metadata[name] = text
			}
		}
	}

	if v := reflect.ValueOf(msg); v.Kind() == reflect.Pointer && !v.IsNil() { // the handler may change it
		received := reflect.New(v.Type().Elem())
		received.Elem().Set(v.Elem())
		msg = received.Interface()
	}
	editable := make(map[string]string, len(metadata))
	maps.Copy(editable, metadata)

	return msg, inbound.WithMetadata(ctx, metadata, editable)
}

// asReceived returns what calls.Config.FindBy gets. An event of the user's own type is in JSON.
func asReceived(msg any, metadata map[string]string) inbound.Received {
	_, ctx := receive(context.Background(), msg, metadata, nil, false)
	received := inbound.Received{Metadata: inbound.From(ctx).Metadata}
	if m := envelope(msg); m != nil {
		received.UUID, received.Body = m.MessageID(), m.Body()
	} else if body, err := json.Marshal(msg); err == nil {
		received.Body = body
	}

	return received
}

// acks is the channel of an AMQP delivery.
type acks struct{ by *site }

func (a *acks) settle() error {
	at := here()
	a.by = &at
	return nil
}

// Ack implements amqp.Acknowledger.
func (a *acks) Ack(uint64, bool) error { return a.settle() }

// Nack implements amqp.Acknowledger.
func (a *acks) Nack(uint64, bool, bool) error { return a.settle() }

// Reject implements amqp.Acknowledger.
func (a *acks) Reject(uint64, bool) error { return a.settle() }

// look notes if the handler has acknowledged a message of Watermill.
func (a *acks) look(msg any) {
	m, ok := msg.(*message.Message)
	if !ok {
		return
	}
	select {
	case <-m.Acked():
		a.by = &site{}
	case <-m.Nacked():
		a.by = &site{}
	default:
	}
}

// sentAgain returns the message as a producer sends it again: with another ID, if its key does not need it.
func sentAgain(msg any) any {
	const id = "sent-again"
	switch m := msg.(type) {
	case *message.Message:
		if m.Metadata["event_id"] != "" {
			again := m.Copy()
			again.UUID = id
			return again
		}
	case amqp.Delivery:
		if m.Headers["event_id"] != nil {
			m.MessageId = id
			return m
		}
	}
	return msg
}

// keyOf returns the key of a message. It fails if copies of the message have other keys.
func keyOf(rule inbox.Key, msg any) (string, error) {
	m := envelope(msg)
	if m == nil {
		return "event", nil // the caller of inbox.Do gives the key
	}
	key, err := readKey(rule, m)
	if err != nil {
		return "", fmt.Errorf("the message has no key by the rule %s: %w", rule, err)
	}
	other, err := readKey(rule, envelope(sentAgain(msg)))
	if err != nil || other != key {
		return "", fmt.Errorf("copies of the message have different keys, so each of them takes effect: the rule %s gives %q, and for a copy %q: use only what stays the same when the producer sends the event again, and no time and no random value", rule, key, other)
	}
	return key, nil
}

// returned makes the messages that a handler returned comparable.
func returned[M any](msgs []M) *content {
	c := &content{columns: []string{"id", "headers", "body"}}
	for _, msg := range msgs {
		m, headers := envelope(msg), map[string]any{}
		switch m := m.(type) {
		case watermill:
			for name, value := range m.Metadata {
				headers[name] = value
			}
		case delivery:
			maps.Copy(headers, m.Headers)
		default:
			c.rows = append(c.rows, []string{"", "", text(msg)})
			continue
		}
		delete(headers, "event_id")
		c.rows = append(c.rows, []string{m.MessageID(), fmt.Sprint(headers), string(m.Body())})
	}
	return c
}

// readKey returns the key that a consumer finds.
func readKey(rule inbox.Key, m inbox.Message) (string, error) {
	found, err := letter.ReadKey(rule, m)
	return found.Key, err
}
