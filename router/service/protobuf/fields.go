package protobuf

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"
)

// marshal sorts the entries of maps, also inside an Any, whose bytes were written when it was packed.
func marshal(v proto.Message) ([]byte, error) {
	v = proto.Clone(v)
	err := walk(v.ProtoReflect(), func(m protoreflect.Message) (err error) {
		packed, ok := m.Interface().(*anypb.Any)
		if !ok {
			return nil
		}

		if inner, unknown := packed.UnmarshalNew(); unknown == nil { // a type that is not linked keeps its bytes
			packed.Value, err = marshal(inner)
		}

		return err
	})
	if err != nil {
		return nil, err
	}

	return proto.MarshalOptions{Deterministic: true}.Marshal(v)
}

// checkFields refuses the traces of another type. Other unknown fields are those of a newer producer. named says that
// the producer has named the type.
func checkFields(root protoreflect.Message, named bool) error {
	empty := true
	root.Range(func(protoreflect.FieldDescriptor, protoreflect.Value) bool {
		empty = false
		return false
	})
	if empty && !named && len(root.GetUnknown()) > 0 && root.Descriptor().Fields().Len() > 0 {
		return errors.New("it has no field of that type")
	}

	// Unmarshal keeps a field with the wrong wire type as an unknown one.
	return walk(root, func(m protoreflect.Message) error {
		for rest := m.GetUnknown(); len(rest) > 0; {
			number, _, n := protowire.ConsumeField(rest)
			if n < 0 {
				return protowire.ParseError(n)
			}
			if f := m.Descriptor().Fields().ByNumber(number); f != nil {
				return fmt.Errorf("its field %d has another wire type than %s", number, f.FullName())
			}
			rest = rest[n:]
		}

		return nil
	})
}

// walk calls f for m and all messages in it, until it fails.
func walk(m protoreflect.Message, f func(protoreflect.Message) error) error {
	err := f(m)
	visit := func(v protoreflect.Value) bool {
		if err == nil {
			err = walk(v.Message(), f)
		}

		return err == nil
	}

	m.Range(func(field protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case field.Message() == nil, field.IsMap() && field.MapValue().Message() == nil:
		case field.IsMap():
			v.Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool { return visit(v) })
		case field.IsList():
			for i := range v.List().Len() {
				visit(v.List().Get(i))
			}
		default:
			visit(v)
		}

		return err == nil
	})

	return err
}
