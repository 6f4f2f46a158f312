package service

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// typeReader is a codec that finds the type of a message in its envelope. It returns "" if there is none.
type typeReader interface {
	messageType(msg *message.Message) string
}

// codecHeaders are all the headers that a codec may read.
var codecHeaders = []string{rabbit.MetadataContentType}

// encode returns a message with the body, the content type, the Metadata and the EventID of the topic.
func (t Topic[T]) encode(ctx context.Context, v T) (*message.Message, error) {
	codec := t.codec()
	body, err := codec.Encode(v)
	if err != nil {
		return nil, fmt.Errorf("encode %T for %q: %w", v, t.Name, err)
	}

	msg := message.NewMessageWithContext(ctx, watermill.NewUUID(), body)
	if kind := codec.ContentType(); kind != "" {
		msg.Metadata.Set(rabbit.MetadataContentType, kind)
	}
	maps.Copy(msg.Metadata, t.Metadata)

	if t.EventID != nil {
		id := t.EventID(v)
		if strings.TrimSpace(id) == "" {
			return nil, fmt.Errorf("encode %T for %q: EventID returned nothing: give every value an ID", v, t.Name)
		}
		msg.Metadata.Set("event_id", id)
		outbox.Declare(msg, "event_id")
	}

	return msg, nil
}

// decode fails permanently, because a retry would get the same body.
func (t Topic[T]) decode(msg *message.Message) (T, error) {
	v, err := t.codec().Decode(msg.Payload)
	if err != nil {
		return v, inbox.Permanent(fmt.Errorf("decode the body as %T: %w", v, err))
	}

	return v, nil
}

func (t Topic[T]) codec() Codec[T] {
	if t.Codec != nil {
		return t.Codec
	}
	if raw, ok := any(rawCodec{}).(Codec[T]); ok {
		return raw
	}

	return jsonCodec[T]{}
}
