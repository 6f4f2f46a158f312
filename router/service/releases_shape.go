package service

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"reflect"
)

// shapeDigest identifies how a handler decodes: its codec, and its Go type with all fields and tags. Two releases with
// different digests may disagree on whether a body can be decoded. The code of a method such as UnmarshalJSON is not seen.
func shapeDigest(codec string, t reflect.Type) string {
	hash := sha256.New()
	fmt.Fprintln(hash, codec)
	describeType(hash, t, make(map[reflect.Type]bool))

	return hex.EncodeToString(hash.Sum(nil)[:6])
}

// describeType leaves out unexported fields, which differ between the versions of a library.
func describeType(w io.Writer, t reflect.Type, seen map[reflect.Type]bool) {
	fmt.Fprintln(w, t, t.Kind())
	if seen[t] {
		return
	}
	seen[t] = true

	switch t.Kind() {
	case reflect.Map:
		describeType(w, t.Key(), seen)
		describeType(w, t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		describeType(w, t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if f.IsExported() || f.Anonymous {
				fmt.Fprintln(w, f.Name, f.Tag)
				describeType(w, f.Type, seen)
			}
		}
		fmt.Fprintln(w, "end")
	default:
	}
}

// shape returns the shapeDigest of the topic's handlers.
func (t Topic[T]) shape() string {
	codec := fmt.Sprintf("%T", t.codec())
	if c, ok := t.codec().(jsonCodec[T]); ok && c.declared {
		codec += " at " + c.pointer
	}

	return shapeDigest(codec, reflect.TypeFor[T]())
}
