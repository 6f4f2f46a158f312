package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// typeReader is a codec that finds the type of a message in its envelope. It returns "" if there is none.
type typeReader interface {
	messageType(msg *message.Message) string
}

const eventIDHeader = "event_id"

func (t Topic[T]) codec() Codec[T] { return orDefault(t.Codec) }

// encode returns a message with the body, the content type, the Metadata and the EventID of the topic.
func (t Topic[T]) encode(ctx context.Context, v T) (_ *message.Message, err error) {
	codec := t.codec()
	msg := message.NewMessageWithContext(ctx, watermill.NewUUID(), nil)
	if kind := codec.ContentType(); kind != "" {
		msg.Metadata.Set(wire.MetadataContentType, kind)
	}
	maps.Copy(msg.Metadata, t.Metadata)

	if t.EventID != nil {
		id := t.EventID(v)
		if strings.TrimSpace(id) == "" {
			return nil, fmt.Errorf("encode %T for %q: EventID returned nothing: give every value an ID", v, t.Name)
		}
		msg.Metadata.Set(eventIDHeader, id)
		outbox.Declare(msg, eventIDHeader)
	}

	chosen := msg.Metadata[eventIDHeader] != ""
	msg.Payload, err = writeBody(ctx, codec, v, event{topic: t.Name, kind: t.declaredType(), typeFrom: t.TypeFrom, metadata: msg.Metadata})
	if err != nil {
		return nil, fmt.Errorf("encode %T for %q: %w", v, t.Name, err)
	}
	if !chosen {
		msg.Metadata.Set(wire.MetadataDefaultID, cmp.Or(msg.Metadata[eventIDHeader], msg.UUID))
	}

	return msg, nil
}

// decode is read without its warning.
func (t Topic[T]) decode(msg *message.Message) (T, error) {
	v, _, err := t.read(msg)
	return v, err
}

// receive decodes a message for a handler, and checks what its envelope asks for. Keys and fingerprints skip that
// check, because they must not depend on the time.
func (t Topic[T]) receive(app *App, msg *message.Message) (T, error) {
	if letter.IsTombstone(viewOf(msg)) {
		return noValue[T]{}.Decode(nil)
	}

	v, warning, err := t.read(msg)
	if err != nil && !errors.Is(err, errNoField) { // a Celery task may have its arguments elsewhere, which says more
		return v, err
	}
	t.warnOnce(msg.Context(), app, "a handler may not get the value that was sent", warning)

	if codec, ok := t.codec().(jsonCodec[T]); ok {
		warning, unmet := codec.checkDemands(msg, v)
		t.warnOnce(msg.Context(), app, "a message asks for something that Sekali does not do", warning)
		err = cmp.Or(unmet, err)
	}

	return v, err
}

// warnOnce logs a text once for each topic and type, unless why is empty.
func (t Topic[T]) warnOnce(ctx context.Context, app *App, text, why string) {
	if why == "" {
		return
	}
	if app.misread.First([3]string{t.Name, t.declaredType(), text}) {
		app.config.Logger.WarnContext(ctx, text, "topic", t.Name, "why", why)
	}
}

// read fails permanently, because a retry would get the same body. The exception is an outage of the codec.
func (t Topic[T]) read(msg *message.Message) (v T, warning string, err error) {
	if t.isEmpty() && letter.MayBeEmptyEvent(viewOf(msg)) {
		return v, "", nil
	}

	codec, h := t.codec(), headers(msg.Metadata)

	value, unwrapped, notText := identity.AMQPValue(h[rabbit.MetadataType], msg.Payload)
	if unwrapped {
		v, warning, err = readWith(codec, value, h)
	} else {
		v, warning, err = readWith(codec, msg.Payload, h)
	}

	if _, ours := codec.(reader[T]); err != nil && unwrapped && !ours { // the user's codec may read AMQP 1.0 itself
		whole, _, again := readWith(codec, msg.Payload, h)
		if again == nil {
			return whole, "", nil
		}
		if isOutage(again) {
			err = again
		}
	}
	if isOutage(err) {
		return v, "", asOutage(err)
	}
	if err != nil && notText != nil {
		err = notText
	}
	if err != nil {
		return v, "", unfit(&decodeError{into: reflect.TypeFor[T](), cause: err})
	}

	return v, warning, nil
}

// decodeError means that a body does not fit the Go type of its topic.
type decodeError struct {
	into  reflect.Type // nil if it is unknown
	cause error
}

func (e *decodeError) Error() string {
	if e.into == nil {
		return fmt.Sprintf("decode the body: %v", e.cause)
	}

	return fmt.Sprintf("decode the body as %s: %v", e.into, e.cause)
}

func (e *decodeError) Unwrap() error { return e.cause }
