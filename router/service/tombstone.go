package service

import (
	"cmp"
	"context"
	"fmt"
	"reflect"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Tombstone reports whether a handler with Options.Tombstones runs for a tombstone, and returns its record key.
func Tombstone(ctx context.Context) (recordKey string, ok bool) {
	if letter.Incoming(ctx, wire.RecordTombstone) == "" {
		return "", false
	}

	return letter.Incoming(ctx, wire.RecordKey), true
}

// PublishTombstone is Publish for a Kafka record without a value, which deletes the record key of v. Only RecordKey and
// Group read v. Other brokers deliver an empty message.
func (t Topic[T]) PublishTombstone(ctx context.Context, app *App, v T) error {
	if t.RecordKey == nil && t.Group == nil {
		return fmt.Errorf("publish a tombstone to %q: it needs a record key: set Topic.RecordKey", t.Name)
	}

	t.Codec, t.EventID, t.TypeFrom = noValue[T]{}, nil, ""
	msg, err := t.publishable(ctx, app, "Topic.PublishTombstone", v)
	if err != nil {
		return err
	}
	msg.Metadata.Set(wire.HeaderSendKey, cmp.Or(msg.Metadata[wire.HeaderSendKey], msg.Metadata[wire.HeaderGroup]))
	msg.Metadata.Set(wire.HeaderSendTombstone, "true")

	return app.outbox.Publish(t.Name, msg)
}

// isEmpty reports whether the topic declares an empty body.
func (Topic[T]) isEmpty() bool { return reflect.TypeFor[T]().Size() == 0 }

// tombstoneHandler is handlerFor for a tombstone.
func (q *queue) tombstoneHandler() (*handler, error) {
	switch {
	case q.tombstones != nil:
		return q.tombstones, nil
	case q.ignoresTombstones:
		return nil, inbox.Skip
	}

	return nil, inbox.Permanent(settle.ErrTombstone)
}

// EmptyEvent implements letter.TypedRule.
func (k keyByType) EmptyEvent(m inbox.Message) (kind string, declared bool) {
	kind, _ = k.queue.typeOf(m)
	if kind == "" {
		return "", false
	}

	switch h, _ := k.queue.handlerOf(kind, m); h {
	case nil:
		return kind, false
	case k.queue.tombstones:
		return "", false
	default:
		return kind, h.empty
	}
}

// noValue is the Codec of a tombstone.
type noValue[T any] struct{}

func (noValue[T]) ContentType() string          { return "" }
func (noValue[T]) Encode(T) ([]byte, error)     { return nil, nil }
func (noValue[T]) Decode([]byte) (v T, _ error) { return v, nil }
