package service

// encoding/json ignores a member that fills no field. So if a field is tagged total_cents and the body has totalCents, the
// field stays zero, and the handler would commit that. This file finds such bodies after they were decoded.

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// checkSpelling fails if an object in text lacks a field of its struct, and has that field's name in another spelling.
// If that field is probably not meant for the body, it only warns. text was decoded into v, and stands at pointer in the body.
func checkSpelling[T any](text []byte, v *T, pointer string) (warning string, err error) {
	s := shapeOf(reflect.TypeFor[T]())
	w := spellingWalk{Text: text}
	found := w.value(s, surroundings{}, nil)
	if found == nil && len(w.unproven) > 0 {
		found = lostByMethod(text, *v, w.unproven)
	}
	if found == nil {
		return w.warning, nil
	}

	slices.Reverse(found.path)
	object := "it"
	if pointer += strings.Join(found.path, ""); pointer != "" {
		object = fmt.Sprintf("the object at %.200q", pointer)
	}

	return "", fmt.Errorf("%s has %.100q, but the field of %s is %q: correct the field's tag or the producer, or add a field "+
		"for that member if it means something else", object, found.member, typeName(found.owner.kind), found.field().name)
}

// misspelling is a member that fills no field, but has the name of one.
type misspelling struct {
	member     string
	owner      *shape
	fieldIndex int      // in the owner's fields
	start, end int      // of the member's quoted name in the text
	path       []string // the steps to the member's object, the innermost first
}

func (m *misspelling) field() *field { return &m.owner.fields[m.fieldIndex] }

// spellingWalk reads a body once, along its Go type. It allocates nothing unless a member looks misspelt.
type spellingWalk struct {
	identity.Cursor

	unproven []misspelling // inside values that decode themselves, whose methods may read such members
	warning  string        // about the first misspelling of a field that is probably not meant for the body
}

// surroundings is what the values around a value say about its misspellings.
type surroundings struct {
	custom   bool // one of them decodes itself
	untagged bool // one of them is in a field that is probably not meant for the body, as an ORM's association is
}

// value reads the next value, and returns its first misspelling, or nil. t is nil, except in the walk of lostByMethod.
func (w *spellingWalk) value(s *shape, around surroundings, t *trial) *misspelling {
	around.custom = around.custom || s.custom

	opening := w.Peek()
	switch {
	case opening == '{' && s.readsMembers():
		return w.object(s, around, t)
	case s.element != nil && (opening == '{' || opening == '['):
		return w.elements(shapeOf(s.element), around, t)
	}
	w.Skip()

	return nil
}

// elements reads the values of a slice, array or map.
func (w *spellingWalk) elements(s *shape, around surroundings, t *trial) *misspelling {
	isMap := w.Peek() == '{'
	w.Enter()
	for n := 0; w.More(); n++ {
		if isMap {
			quoted := w.Name()
			if found := w.value(s, around, t.entry(quoted)); found != nil {
				return found.within(nameOf(quoted))
			}
		} else if found := w.value(s, around, t.element(n)); found != nil {
			return found.within(strconv.Itoa(n))
		}
	}

	return nil
}

func (w *spellingWalk) object(s *shape, around surroundings, t *trial) *misspelling {
	var suspects []misspelling
	filled := make([]bool, 256) // a constant size stays on the stack
	if len(s.fields) > len(filled) {
		filled = make([]bool, len(s.fields))
	}

	w.Enter()
	for w.More() {
		start := w.At
		quoted := w.Name()
		i, misspelt := s.lookUp(quoted)

		if misspelt {
			value := w.Skip()
			if !around.custom || !emptyValues[string(value)] { // an empty value proves nothing about a method
				suspects = append(suspects, misspelling{
					member: nameOf(quoted), owner: s, fieldIndex: i, start: start, end: start + len(quoted),
				})
			}
			continue
		}

		inner := around
		if i >= 0 {
			filled[i] = true
			inner.untagged = around.untagged || s.fields[i].purpose != forBody
		}
		if nested := s.nestedIn(i); nested == nil {
			w.Skip()
		} else if found := w.value(shapeOf(nested), inner, t.field(s, i)); found != nil {
			return found.within(nameOf(quoted))
		}
	}

	for i := range suspects {
		m := &suspects[i]
		if !filled[m.fieldIndex] && w.isLost(m, around, t) {
			return m
		}
		if t != nil { // a trial has one result for all spellings of a field
			filled[m.fieldIndex] = true
		}
	}

	return nil
}

// isLost reports whether the handler surely misses the value of a member whose field no other member fills. It notes the
// doubtful cases in w.
func (w *spellingWalk) isLost(m *misspelling, around surroundings, t *trial) bool {
	if m.field().purpose == probablyNotForBody || around.untagged && !m.field().named {
		if w.warning == "" && !around.custom {
			w.warning = fmt.Sprintf(`the member %.100q does not fill the field %s of %s: give that field a tag with the `+
				`member's name, or json:"-"`, m.member, m.field().name, typeName(m.owner.kind))
		}
		return false
	}
	if !around.custom {
		return true
	}
	if t != nil {
		return t.field(m.owner, m.fieldIndex).showsLoss()
	}

	w.unproven = append(w.unproven, *m)
	return false
}

// within adds the step that leads to the misspelling from one level further out.
func (m *misspelling) within(step string) *misspelling {
	m.path = append(m.path, "/"+escapeStep(step))
	return m
}

// markers are members that serializers and formats add to any object: .NET, Jackson, JSON-LD, JSON Schema, HAL, GraphQL,
// Spring Data and document stores. A marker and a plain name, such as @type and type, are different members. A prefix
// alone makes no marker, because _amount may be a private field of the producer, and MongoDB's _id is the object's ID.
var markers = set("$type $id $ref $values $schema @type @id @class @context @graph @version @timestamp @metadata " +
	"_links _embedded _templates __typename __type __metadata _type _class _meta _metadata _version __v _rev _etag _self _ts")

// lookUp returns the field that a member fills or misspells, or -1. It copies only unusual names.
func (s *shape) lookUp(quoted []byte) (i int, misspelt bool) {
	name := quoted[1 : len(quoted)-1]
	if bytes.IndexByte(name, '\\') >= 0 {
		name = []byte(nameOf(quoted))
	}
	if i, exact := s.byName[string(name)]; exact {
		return i, false
	}

	var buffer [64]byte
	i, similar := s.byFoldedName[string(identity.AppendFolded(buffer[:0], name))]
	if !similar {
		return -1, false
	}
	if filled := s.find(string(name)); filled >= 0 {
		return filled, false
	}
	if s.fields[i].purpose == forORM || markers[string(name)] || markers[s.fields[i].name] {
		return -1, false
	}

	return i, true
}

func nameOf(quoted []byte) string {
	name, _ := identity.Unquote(quoted)
	return name
}

// errNoField means that a body has nothing in common with its struct.
var errNoField = errors.New("no field")

// checkAnyField fails if v is a struct, or a slice with a struct, of which its object in text has no field. Objects further
// down may lack all fields, because a handler often reads only an optional part of them.
func checkAnyField(text []byte, v reflect.Value) error {
	v = indirect(v)
	if v.Kind() != reflect.Slice {
		return checkHasField(text, v)
	}
	if s := shapeOf(v.Type()); s.custom || s.element == nil {
		return nil
	}

	for i, element := range identity.Elements(text) {
		if err := checkHasField(element, indirect(v.Index(i))); err != nil {
			return fmt.Errorf("element %d: %w", i, err)
		}
	}

	return nil
}

func checkHasField(text []byte, v reflect.Value) error {
	if v.Kind() != reflect.Struct || text[0] != '{' || !v.IsZero() {
		return nil
	}
	s := shapeOf(v.Type())
	members := membersOf(text)
	if len(s.fields) == 0 || slices.ContainsFunc(members, func(m member) bool { return s.find(m.name) >= 0 }) {
		return nil
	}

	hasData := slices.ContainsFunc(members, func(m member) bool { return !emptyValues[string(m.value)] })
	if s.custom && !hasData || s.allOptional && len(members) == 0 { // a producer may write the zero value like this
		return nil
	}

	const shown = 10
	var sent, wanted []string
	for _, m := range members[:min(len(members), shown)] {
		sent = append(sent, m.name)
	}
	for _, f := range s.fields[:min(len(s.fields), shown)] {
		wanted = append(wanted, f.name)
	}

	return fmt.Errorf("the value has %w of %s, since it has %.60q, and the fields are %q: correct the type or the producer; "+
		"if such a value is right, add a field for a member that it has, or take struct{}", errNoField, typeName(s.kind), sent, wanted)
}
