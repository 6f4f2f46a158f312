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
	name   string // folded
	fields []field
	byName map[string]int
	custom bool // it has UnmarshalJSON

	fitsEnvelope bool // it has a field for each member by which a well-known envelope is recognised
}

type field struct {
	name     string
	index    []int
	optional bool // a pointer or omitted if empty, in a type whose other fields are not
	metadata bool // envelopes have members with this name
}

var shapes sync.Map // by reflect.Type

func shapeOf(t reflect.Type) *shape {
	known, _ := shapes.Load(t)
	if s, ok := known.(*shape); ok {
		return s
	}

	inner := elem(t)
	s := &shape{
		name: fold(inner.Name()), byName: make(map[string]int),
		custom: reflect.PointerTo(inner).Implements(reflect.TypeFor[json.Unmarshaler]()),
	}
	s.add(inner)
	if !slices.ContainsFunc(s.fields, func(f field) bool { return !f.optional }) {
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
					name: name, index: f.Index, metadata: metadataNames[fold(name)],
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
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if !v.IsValid() {
		return true
	}

	value, err := v.FieldByIndexErr(f.index)
	return err != nil || value.IsZero()
}

// fold removes letter case and separators from a name.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("_-.$@", r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// member of a JSON object.
type member struct {
	name  string
	value []byte
}

func membersOf(object []byte) []member {
	members := make([]member, 0, 8)
	for token, value := range identity.Members(object) {
		name, _ := identity.Unquote(token)
		members = append(members, member{name, value})
	}

	return members
}
