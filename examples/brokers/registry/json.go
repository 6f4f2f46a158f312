package registry

import (
	"context"
	"encoding/json"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/sekali-mq/sekali/router/service"
)

// JSON returns the codec for JSON Schema. It reads values as Sekali's default codec does, and does not validate them
// against their schema.
func JSON[T any](client *sr.Client) *Codec[T] {
	every := version[T]{
		decode: func(data []byte) (T, error) {
			v, _, err := service.Topic[T]{}.Decode(message.NewMessage("", data))
			return v, err
		},
		encode: func(v T) ([]byte, error) { return json.Marshal(v) },
	}
	compile := func(context.Context, sr.Schema) (version[T], error) { return every, nil }

	return &Codec[T]{client: client, format: sr.TypeJSON, compile: compile}
}
