// Package protobuf lets handlers read and publish message bodies as Protocol Buffers. Set its [Codec] on a topic of package
// [github.com/sekali-mq/sekali/router/service]:
//
//	var paid = service.Topic[*shop.Order]{Name: "orders.paid", Codec: protobuf.Codec[*shop.Order]{}}
//
// It is a separate package, so that only its users link google.golang.org/protobuf. See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/codecs.md
package protobuf

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Codec reads and writes the binary format. T is a generated type, such as *shop.Order. The zero value works.
//
// Equal values give equal bytes, so a value that is published again is a duplicate and no conflict. That holds within
// one build of a program; another language or version of the library may order fields differently.
//
// The wire format does not name its type, so the content type does. A body is refused if that names another type or
// format, if a field has another wire type than in T, or if it names no type and the body has no field of T.
type Codec[T proto.Message] struct {
	// Aliases are other full names under which producers send T, for instance after its package was renamed.
	// Defaults to none.
	Aliases []string
}

// ContentType implements service.Codec.
func (c Codec[T]) ContentType() string {
	return "application/x-protobuf; messageType=" + string(c.kind().Descriptor().FullName())
}

func (Codec[T]) kind() protoreflect.MessageType {
	var zero T
	return zero.ProtoReflect().Type()
}

// Encode implements service.Codec.
func (Codec[T]) Encode(v T) ([]byte, error) {
	if !v.ProtoReflect().IsValid() {
		return nil, errors.New("the value is nil")
	}

	return marshal(v)
}

// Decode implements service.Codec.
func (c Codec[T]) Decode(body []byte) (T, error) { return c.DecodeContent(body, "") }

// unspecific are the media types that clients send for any body.
var unspecific = []string{"", "application/octet-stream", "application/binary", "text/plain"}

// DecodeContent implements service.ContentDecoder.
func (c Codec[T]) DecodeContent(body []byte, contentType string) (v T, err error) {
	m := c.kind().New()
	want := string(m.Descriptor().FullName())

	media, params := identity.SplitContentType(contentType)
	declared := strings.Contains(media, "proto") && !strings.Contains(media, "json")
	name := cmp.Or(params["messagetype"], params["proto"], params["type"])
	if name != "" {
		name = strings.TrimPrefix(path.Base(name), ".") // it may be a type URL
	}

	switch {
	case !declared && !slices.Contains(unspecific, media):
		return v, fmt.Errorf("the content type is %.100q, which protobuf.Codec does not read: send application/x-protobuf, "+
			"or give the topic a Codec for that format", media)
	case name != "" && name != want && !slices.Contains(c.Aliases, name):
		return v, fmt.Errorf("the body is a %.200q, not a %s: give each type its own Topic, or add the name to "+
			"protobuf.Codec.Aliases", name, want)
	case len(body) == 0 && !declared:
		return v, errors.New("the body is empty: if it is a value without fields, send the content type " +
			"application/x-protobuf, which protobuf.Codec then accepts")
	case bytes.HasPrefix(body, []byte("\x1f\x8b")): // gzip; no field begins so
		if body, err = identity.Decompress(body); err != nil {
			return v, err
		}
	}

	if err = proto.Unmarshal(body, m.Interface()); err == nil {
		err = checkFields(m, name != "")
	}
	if err != nil {
		err = fmt.Errorf("protobuf.Codec cannot read it as a %s (%w): give the topic the producer's type and Codec", want, err)
		return v, identity.ExplainFraming(err, body)
	}

	v, _ = m.Interface().(T)
	return v, nil
}
