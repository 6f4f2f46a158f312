package service

// PHP has one type for lists and maps, and writes an empty map as []. Lua has one, too, and writes an empty list as {}.
// Only the Go type shows what such a value means. This file rewrites it after decoding has failed, so that all later
// checks treat it as they treat the usual form.
//
// An unmarshaler of encoding/json/v2 for every type could find these values, but it would not see the fields of a type
// with UnmarshalJSON, and it panics at an embedded struct that is unexported and has a tag.

import (
	"bytes"
	"reflect"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// unmarshalEmpties is unmarshalNumbers, but lets an empty array and an empty object stand for each other. decoded is
// the text with the brackets that T expects.
func unmarshalEmpties[T any](text []byte) (v T, decoded []byte, err error) {
	v, err = unmarshalNumbers[T](text)
	if err == nil {
		return v, text, nil
	}

	text = bytes.TrimSpace(text)
	if changed := withExpectedBrackets(text, reflect.TypeFor[T](), false); !bytes.Equal(changed, text) {
		text = changed
		if v, err = unmarshalNumbers[T](text); err == nil {
			return v, text, nil
		}
	}

	// An UnmarshalJSON usually decodes into the fields of its type. But it may fill a map from an array, so it comes last.
	if changed := withExpectedBrackets(text, reflect.TypeFor[T](), true); !bytes.Equal(changed, text) {
		if inner, err := unmarshalNumbers[T](changed); err == nil {
			return inner, changed, nil
		}
	}

	return v, text, err
}

// withExpectedBrackets returns a copy of text in which each empty array or object has the brackets that t expects there.
func withExpectedBrackets(text []byte, t reflect.Type, entersCustom bool) []byte {
	if text[0] == '{' && elem(t).Kind() == reflect.Slice { // as the whole value, {} is more likely another message
		return text
	}

	w := bracketWalk{Text: bytes.Clone(text), entersCustom: entersCustom}
	w.value(shapeOf(t))

	return w.Text
}

// bracketWalk reads a body along its Go type, and changes brackets in place.
type bracketWalk struct {
	identity.Cursor

	entersCustom bool // it also reads the fields of a struct with UnmarshalJSON
}

func (w *bracketWalk) value(s *shape) {
	opening := w.Peek()
	kind := s.kind.Kind()
	isList := kind == reflect.Slice && s.kind.Elem().Kind() != reflect.Uint8

	switch {
	case s.custom && !w.entersCustom:
		w.Skip()
	case opening == '{' && kind == reflect.Struct:
		w.fields(s)
	case opening == '{' && kind == reflect.Map, opening == '[' && (isList || kind == reflect.Array):
		w.elements(shapeOf(s.kind.Elem()))
	case opening == '[' && (kind == reflect.Struct || kind == reflect.Map):
		replaceIfEmpty(w.Skip(), "{}")
	case opening == '{' && isList:
		replaceIfEmpty(w.Skip(), "[]")
	default:
		w.Skip()
	}
}

func (w *bracketWalk) fields(s *shape) {
	w.Enter()
	for w.More() {
		if nested := s.nestedIn(s.find(nameOf(w.Name()))); nested != nil {
			w.value(shapeOf(nested))
		} else {
			w.Skip()
		}
	}
}

func (w *bracketWalk) elements(s *shape) {
	isMap := w.Peek() == '{'
	w.Enter()
	for w.More() {
		if isMap {
			w.Name()
		}
		w.value(s)
	}
}

// replaceIfEmpty gives an array or object other brackets, unless it has content.
func replaceIfEmpty(value []byte, brackets string) {
	last := len(value) - 1
	if len(bytes.TrimSpace(value[1:last])) == 0 {
		value[0] = brackets[0]
		value[last] = brackets[1]
	}
}

// isSignal reports whether T has no data, as struct{}. Its messages need no value.
func isSignal[T any]() bool {
	t := elem(reflect.TypeFor[T]())
	return t.Kind() == reflect.Struct && t.Size() == 0
}
