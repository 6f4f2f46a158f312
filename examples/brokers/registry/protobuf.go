package registry

import (
	"context"
	"fmt"
	"slices"
	"strings"

	protofile "github.com/emicklei/proto"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"

	"github.com/sekali-mq/sekali/router/service/protobuf"
)

// Protobuf returns the codec for a generated type, such as *shop.Order. It refuses the records of any other message type.
func Protobuf[T proto.Message](client *sr.Client) *Codec[T] {
	compile := func(_ context.Context, schema sr.Schema) (version[T], error) {
		file, err := protofile.NewParser(strings.NewReader(schema.Schema)).Parse()
		if err != nil {
			return version[T]{}, err
		}

		var zero T
		name := string(proto.MessageName(zero))
		m := protoMessage[T]{name: name, index: indexOf(name, packagePrefix(file), file.Elements)}
		if m.index == nil {
			return version[T]{}, fmt.Errorf("it has no message %s: give the topic the producer's type", name)
		}

		return version[T]{decode: m.decode, encode: m.encode}, nil
	}

	return &Codec[T]{client: client, format: sr.TypeProtobuf, compile: compile}
}

// protoMessage is T in one version of a schema. A record names its type by an index, which can differ between versions.
type protoMessage[T proto.Message] struct {
	codec protobuf.Codec[T]
	name  string
	index []int
}

func (m protoMessage[T]) decode(data []byte) (v T, err error) {
	index, data, err := header.DecodeIndex(data, 0)
	if err != nil {
		return v, fmt.Errorf("read the message index: %w", err)
	}
	if !slices.Equal(index, m.index) {
		return v, fmt.Errorf("the record is another message than %s: give the topic the producer's type", m.name)
	}

	return m.codec.DecodeContent(data, m.codec.ContentType())
}

func (m protoMessage[T]) encode(v T) ([]byte, error) {
	const idEnd = 5
	prefix, err := header.AppendEncode(nil, 0, m.index)
	if err != nil {
		return nil, err
	}
	data, err := m.codec.Encode(v)

	return slices.Concat(prefix[idEnd:], data), err
}

func packagePrefix(file *protofile.Proto) string {
	for _, element := range file.Elements {
		if p, ok := element.(*protofile.Package); ok {
			return p.Name + "."
		}
	}

	return ""
}

// indexOf returns the position of a message at each level of nesting, or nil. prefix begins the full names of the elements.
func indexOf(name, prefix string, elements []protofile.Visitee) []int {
	position := 0
	for _, element := range elements {
		m, ok := element.(*protofile.Message)
		if !ok || m.IsExtend {
			continue
		}

		if prefix+m.Name == name {
			return []int{position}
		}
		if inner := indexOf(name, prefix+m.Name+".", m.Elements); inner != nil {
			return append([]int{position}, inner...)
		}
		position++
	}

	return nil
}
