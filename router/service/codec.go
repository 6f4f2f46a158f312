package service

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/sekali-mq/sekali/internal/identity"
)

// Codec converts between values and message bodies, for instance with Protocol Buffers. It must be safe for
// concurrent use. An error of Decode makes the message a dead letter.
type Codec[T any] interface {
	Encode(v T) ([]byte, error)
	Decode(body []byte) (T, error)
	// ContentType of published messages. It may be empty.
	ContentType() string
}

// jsonCodec reads the same encodings and compressions as key rules do.
type jsonCodec[T any] struct{}

func (jsonCodec[T]) ContentType() string        { return "application/json" }
func (jsonCodec[T]) Encode(v T) ([]byte, error) { return json.Marshal(v) }

func (jsonCodec[T]) Decode(body []byte) (v T, err error) {
	text, err := identity.JSON(body)
	if err != nil {
		return v, err
	}
	if string(bytes.TrimSpace(text)) == "null" { // Unmarshal would report success, and leave the zero value
		return v, errors.New("the body is null")
	}

	err = json.Unmarshal(text, &v)
	return v, err
}

type rawCodec struct{}

func (rawCodec) ContentType() string                { return "" }
func (rawCodec) Encode(body []byte) ([]byte, error) { return body, nil }
func (rawCodec) Decode(body []byte) ([]byte, error) { return body, nil }
