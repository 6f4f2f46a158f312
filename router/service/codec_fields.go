package service

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// shape is a type as encoding/json sees it. Only structs have fields.
type shape struct {
	kind         reflect.Type // without pointers
	name         string       // folded
	fields       []field
	byName       map[string]int
	byFoldedName map[string]int
	element      reflect.Type // of a slice, array or map that may hold structs; otherwise nil
	custom       bool         // it has UnmarshalJSON
	allOptional  bool         // each field is a pointer, or omitted if empty

	fitsEnvelope bool // it has a field for each member by which a well-known envelope is recognised
}

type field struct {
	name     string
	index    []int
	optional bool         // a pointer or omitted if empty, in a type whose other fields are not
	nested   reflect.Type // the field's type if that may hold structs; otherwise nil
	metadata bool         // envelopes have members with this name
}

var shapes sync.Map // by reflect.Type

func shapeOf(t reflect.Type) *shape {
	known, _ := shapes.Load(t)
	if s, ok := known.(*shape); ok {
		return s
	}

	inner := elem(t)
	s := &shape{
		kind: inner, name: identity.Fold(inner.Name()), byName: make(map[string]int), byFoldedName: make(map[string]int),
		custom: reflect.PointerTo(inner).Implements(reflect.TypeFor[json.Unmarshaler]()),
	}
	s.add(inner)
	if isContainer(inner) {
		s.element = nestedType(inner.Elem())
	}

	s.allOptional = !slices.ContainsFunc(s.fields, func(f field) bool { return !f.optional })
	if s.allOptional {
		for i := range s.fields {
			s.fields[i].optional = false
		}
	}

	members := make([]member, len(s.fields))
	for i, f := range s.fields {
		members[i].name = f.name
		s.byFoldedName[identity.Fold(f.name)] = i
	}
	s.fitsEnvelope = envelopeOf(members) != nil
	shapes.Store(t, s)

	return s
}

// add adds the fields of t, and then those of embedded structs, which they hide.
func (s *shape) add(t reflect.Type) {
	seen := make(map[reflect.Type]bool)
	for todo := []reflect.StructField{{Type: t}}; len(todo) > 0; todo = todo[1:] {
		t := elem(todo[0].Type)
		if t.Kind() != reflect.Struct || seen[t] {
			continue
		}
		seen[t] = true

		for f := range t.Fields() {
			f.Index = slices.Concat(todo[0].Index, f.Index)
			name, options := jsonName(f)
			tag := f.Tag.Get("json")
			_, hidden := s.byName[name]

			switch embeds := f.Anonymous && elem(f.Type).Kind() == reflect.Struct; {
			case tag == "-":
			case embeds && (tag == "" || tag[0] == ','):
				todo = append(todo, f)
			case !hidden && (embeds || f.IsExported()):
				s.byName[name] = len(s.fields)
				s.fields = append(s.fields, field{
					name: name, index: f.Index, nested: nestedType(f.Type), metadata: metadataNames[identity.Fold(name)],
					optional: f.Type.Kind() == reflect.Pointer || strings.Contains(options, "omit"),
				})
			}
		}
	}
}

func jsonName(f reflect.StructField) (name, options string) {
	name, options, _ = strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(name, f.Name), options
}

func elem(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	return t
}

// indirect follows pointers. The result is invalid if one of them is nil.
func indirect(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}

	return v
}

func isContainer(t reflect.Type) bool {
	return t.Kind() == reflect.Slice || t.Kind() == reflect.Array || t.Kind() == reflect.Map
}

// nestedType returns t if a value of it may hold structs, and otherwise nil.
func nestedType(t reflect.Type) reflect.Type {
	if inner := elem(t); inner.Kind() == reflect.Struct || isContainer(inner) {
		return t
	}

	return nil
}

// find returns the field that a member fills, or -1.
func (s *shape) find(name string) int {
	if i, ok := s.byName[name]; ok {
		return i
	}

	return slices.IndexFunc(s.fields, func(f field) bool { return strings.EqualFold(f.name, name) })
}

// hasEveryMember reports whether text is an object whose members are all spelled exactly as fields are.
func (s *shape) hasEveryMember(text []byte) bool {
	for quoted := range identity.Members(text) {
		if _, known := s.byName[string(quoted[1:len(quoted)-1])]; !known {
			return false
		}
	}

	return text[0] == '{'
}

// isZero takes a struct, or a pointer to one.
func (f field) isZero(v reflect.Value) bool {
	v = indirect(v)
	if !v.IsValid() {
		return true
	}

	value, err := v.FieldByIndexErr(f.index)
	return err != nil || value.IsZero()
}

// member of a JSON object.
type member struct {
	name  string
	value []byte
}

func membersOf(object []byte) []member {
	members := make([]member, 0, 8)
	for token, value := range identity.Members(object) {
		members = append(members, member{nameOf(token), value})
	}

	return members
}
