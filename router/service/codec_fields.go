package service

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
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
	byFoldedName map[string]int // of fields with one folded name, the one that is most surely meant for the body
	element      reflect.Type   // of a slice, array or map that may hold structs; otherwise nil
	unknown      reflect.Type   // of the field that takes a struct's unknown members; otherwise nil
	custom       bool           // it has UnmarshalJSON or UnmarshalJSONFrom
	allOptional  bool           // each field is a pointer, or omitted if empty

	fitsEnvelope bool // it has a field for each member by which a well-known envelope is recognised
}

type field struct {
	name     string
	index    []int
	optional bool         // a pointer or omitted if empty, in a type whose other fields are not
	nested   reflect.Type // the field's type if that may hold structs; otherwise nil
	metadata bool         // envelopes have members with this name

	named     bool // its tag has the name
	exactCase bool // it has the option case:strict
	purpose   purpose
}

// purpose says how surely a field is meant to be filled from the body. The surest comes first.
type purpose int

const (
	forBody            purpose = iota
	probablyNotForBody         // it has no tag, in a struct whose tags name members, as a foreign key has
	forORM                     // it has no tag, and belongs to an ORM's base type
)

var shapes sync.Map // by reflect.Type

func shapeOf(t reflect.Type) *shape {
	known, _ := shapes.Load(t)
	if s, ok := known.(*shape); ok {
		return s
	}

	inner := elem(t)
	s := &shape{
		kind: inner, name: identity.Fold(inner.Name()), byName: make(map[string]int), byFoldedName: make(map[string]int),
		custom: implements[json.Unmarshaler](inner) || implements[jsonv2.UnmarshalerFrom](inner),
	}
	if inner.Kind() == reflect.Struct {
		for _, f := range fieldsOf(inner) {
			s.add(f)
		}
	}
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
	}
	s.fitsEnvelope = envelopeOf(members) != nil
	shapes.Store(t, s)

	return s
}

func (s *shape) add(f field) {
	if f.name == "" {
		s.unknown = f.nested
		return
	}

	folded := identity.Fold(f.name)
	if other, taken := s.byFoldedName[folded]; !taken || f.purpose < s.fields[other].purpose {
		s.byFoldedName[folded] = len(s.fields)
	}
	s.byName[f.name] = len(s.fields)
	s.fields = append(s.fields, f)
}

// implements reports whether t, or a pointer to it, has the methods of I.
func implements[I any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[I]())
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

	return slices.IndexFunc(s.fields, func(f field) bool { return !f.exactCase && strings.EqualFold(f.name, name) })
}

// nestedIn returns the type that a member is decoded as, or nil if that holds no structs. i is the member's field, or -1.
func (s *shape) nestedIn(i int) reflect.Type {
	if i >= 0 {
		return s.fields[i].nested
	}
	if s.unknown != nil {
		return nestedType(s.unknown.Elem())
	}

	return nil
}

// readsMembers reports whether the type is a struct in which a member can fill something.
func (s *shape) readsMembers() bool { return len(s.fields) > 0 || s.unknown != nil }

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
