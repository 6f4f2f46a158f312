package service

import (
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Codec converts between values and message bodies, see docs/guides/codecs.md. It must be safe for concurrent use. An error of
// Decode makes the message a dead letter.
//
// A codec that cannot reach something, such as its schema registry, returns [RetryAfter] with any delay. The consumer then
// pauses, counts no attempt, and tries again every few seconds.
//
// The default codec reads JSON, and never unwraps an envelope. It treats unusual bodies as follows:
//
//   - If the fields of a struct, or of a slice of structs, are in an envelope up to four levels deep, the message becomes a
//     dead letter. For a struct, the error names the codec to use. If those fields may be optional, or may belong to another
//     object, the codec only warns once. If it mistakes a member for an envelope, give your type a field for that member, or
//     use [JSONAt] with "".
//   - A misspelt member at any depth, such as order_id for a field orderId, makes a dead letter that names both spellings.
//     A name may differ in its letter case. Other unknown members are ignored, and so is a misspelt one beside the right one.
//     A marker such as @type or _links is no misspelling, nor is a member that UnmarshalJSON or UnmarshalJSONFrom reads.
//   - In a struct whose tags name members, the misspelling of an untagged field causes only one warning. The untagged ID,
//     CreatedAt, UpdatedAt and DeletedAt of an embedded type with CreatedAt, such as gorm.Model, are not checked.
//   - A body that has no field of the type becomes a dead letter. So does {}, unless each field is a pointer or is omitted
//     if empty.
//   - [] is accepted for an empty map or struct, as PHP writes it. Inside a value, {} is accepted for an empty slice.
//   - A type without data, such as struct{}, also takes null and an empty body.
//   - A string takes a body that is declared as text or XML as it is, unless that body is a JSON string.
//   - Otherwise the body null, or a body in another format, becomes a dead letter.
//   - A body that is not UTF-8 is decoded by the charset in its content type or content encoding. Valid UTF-8 stays as it
//     is, whatever its label.
//   - Invalid text, NaN or Infinity makes a dead letter if it would reach the value.
//   - 17.0 is accepted for an integer.
//   - A number for a string needs json.Number, and a quoted number needs ",string" in the field's tag. A time must be in RFC
//     3339. JSON inside a string is decoded only by [JSONAt], on the way to its pointer.
type Codec[T any] interface {
	Encode(v T) ([]byte, error)
	Decode(body []byte) (T, error)
	// ContentType of published messages. It may be empty.
	ContentType() string
}

// ContentDecoder is a Codec that needs the content type of a message. DecodeContent is called in place of Decode.
type ContentDecoder[T any] interface {
	// DecodeContent gets the content type as it was sent, with its parameters, or "".
	DecodeContent(body []byte, contentType string) (T, error)
}

// reader is a codec of this package. Its warning is about a value that may not be what the producer meant.
type reader[T any] interface {
	read(body []byte, h headers) (v T, warning string, err error)
}

// writer is a codec whose envelope says more than the value.
type writer[T any] interface {
	write(v T, e event) ([]byte, error)
}

// event is what a topic knows about a message besides its value.
type event struct {
	topic, kind, typeFrom string
	// metadata of the message. A writer may add to it.
	metadata map[string]string
}

// headers is metadata as package identity reads it.
type headers map[string]string

func (h headers) Header(name string) (any, bool) {
	if text, ok := h[name]; ok {
		return text, true
	}

	return nil, false
}

func (h headers) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(h, want, match)
}

// orDefault returns c, or else the codec of a topic that has none.
func orDefault[T any](c Codec[T]) Codec[T] {
	if c != nil {
		return c
	}
	if raw, ok := any(rawCodec{}).(Codec[T]); ok {
		return raw
	}

	return jsonCodec[T]{}
}

// readWith gives a codec as much of a message as it can take.
func readWith[T any](c Codec[T], body []byte, h headers) (v T, warning string, err error) {
	switch c := c.(type) {
	case ContentDecoder[T]:
		v, err = c.DecodeContent(body, identity.ContentType(h))
	case reader[T]:
		return c.read(body, h)
	default:
		v, err = c.Decode(body)
	}

	return v, "", err
}

// writeWith gives a codec as much of an event as it can take.
func writeWith[T any](c Codec[T], v T, e event) ([]byte, error) {
	if w, ok := c.(writer[T]); ok {
		return w.write(v, e)
	}

	return c.Encode(v)
}

type rawCodec struct{}

func (rawCodec) ContentType() string                { return "" }
func (rawCodec) Encode(body []byte) ([]byte, error) { return body, nil }
func (rawCodec) Decode(body []byte) ([]byte, error) { return body, nil }
