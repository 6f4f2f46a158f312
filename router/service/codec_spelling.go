package service

// encoding/json ignores a member that fills no field. So if a field is tagged total_cents and the body has totalCents, the
// field stays zero, and the handler would commit that. This file finds such bodies after they were decoded.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// checkSpelling fails if an object in text lacks a field of its struct, and has that field's name in another spelling.
// text was decoded as a t, and stands at pointer in the body.
func checkSpelling(text []byte, t reflect.Type, pointer string) error {
	w := spellingWalk{Cursor: identity.Cursor{Text: text}}
	found := w.value(shapeOf(t), ownDecoder{})
	if found == nil {
		return nil
	}

	slices.Reverse(found.path)
	object := "it"
	if pointer += strings.Join(found.path, ""); pointer != "" {
		object = fmt.Sprintf("the object at %.200q", pointer)
	}

	return fmt.Errorf("%s has %.100q, but the field of %s is %q: correct the field's tag or the producer, or add a field "+
		"for that member if it means something else", object, found.member, typeName(found.owner.kind), found.field)
}

// misspelling is a member that fills no field, but has the name of one.
type misspelling struct {
	member, field string
	owner         *shape
	start, end    int      // of the member's quoted name in the text
	path          []string // the steps to the member's object, the innermost first
}

// ownDecoder is the outermost value around a member whose type has UnmarshalJSON. Its zero value means that there is none.
type ownDecoder struct {
	kind  reflect.Type
	start int // in the text
}

// spellingWalk reads a body along its Go type. It allocates nothing unless a member looks misspelt.
type spellingWalk struct {
	identity.Cursor

	// tolerated has the misspellings that an UnmarshalJSON has proved harmless, so that a long list needs one proof.
	tolerated map[toleratedName]bool
}

type toleratedName struct {
	decoder, owner reflect.Type
	member         string
}

// value reads the next value, and returns its first misspelling, or nil.
func (w *spellingWalk) value(s *shape, own ownDecoder) *misspelling {
	if s.custom && own.kind == nil {
		own = ownDecoder{kind: s.kind, start: w.At}
	}

	opening := w.Peek()
	switch {
	case opening == '{' && len(s.fields) > 0:
		return w.object(s, own)
	case s.element != nil && (opening == '{' || opening == '['):
		return w.elements(shapeOf(s.element), own)
	}
	w.Skip()

	return nil
}

// elements reads the values of a slice, array or map.
func (w *spellingWalk) elements(s *shape, own ownDecoder) *misspelling {
	isMap := w.Peek() == '{'
	w.Enter()
	for n := 0; w.More(); n++ {
		var quoted []byte
		if isMap {
			quoted = w.Name()
		}

		found := w.value(s, own)
		if found == nil {
			continue
		}
		if isMap {
			return found.within(nameOf(quoted))
		}
		return found.within(strconv.Itoa(n))
	}

	return nil
}

func (w *spellingWalk) object(s *shape, own ownDecoder) *misspelling {
	object := w.Text[w.At:]
	var suspects []misspelling

	w.Enter()
	for w.More() {
		start := w.At
		quoted := w.Name()
		i, misspelt := s.lookUp(quoted)

		if i >= 0 && !misspelt && s.fields[i].nested != nil {
			if found := w.value(shapeOf(s.fields[i].nested), own); found != nil {
				return found.within(nameOf(quoted))
			}
			continue
		}

		value := w.Skip()
		if misspelt && (own.kind == nil || !emptyValues[string(value)]) { // an empty value proves nothing about a method
			suspects = append(suspects, misspelling{
				member: nameOf(quoted), field: s.fields[i].name, owner: s, start: start, end: start + len(quoted),
			})
		}
	}
	if len(suspects) == 0 {
		return nil
	}

	return w.firstLost(suspects, s.filledBy(object), own)
}

// firstLost returns the first suspect whose field gets no value in another way, or nil.
func (w *spellingWalk) firstLost(suspects []misspelling, filled map[string]bool, own ownDecoder) *misspelling {
	for i, m := range suspects {
		if !filled[m.field] && (own.kind == nil || !w.tolerates(own, m)) {
			return &suspects[i]
		}
	}

	return nil
}

// tolerates reports whether an UnmarshalJSON reads a misspelt member itself, or would not read the right name either.
// Only its results for other names can show that.
func (w *spellingWalk) tolerates(own ownDecoder, m misspelling) bool {
	key := toleratedName{decoder: own.kind, owner: m.owner.kind, member: m.member}
	if w.tolerated[key] {
		return true
	}

	whole := identity.Cursor{Text: w.Text, At: own.start}
	whole.Skip()
	decodeWith := func(name string) any {
		v := reflect.New(own.kind).Interface()
		text := slices.Concat(w.Text[own.start:m.start], []byte(strconv.Quote(name)), w.Text[m.end:whole.At])
		_ = json.Unmarshal(text, v) // after an error, the value differs or proves nothing
		return v
	}

	asSent := decodeWith(m.member)
	isIgnored := reflect.DeepEqual(asSent, decodeWith(""))
	if isIgnored && !reflect.DeepEqual(asSent, decodeWith(m.field)) {
		return false
	}

	if w.tolerated == nil {
		w.tolerated = make(map[toleratedName]bool)
	}
	w.tolerated[key] = true

	return true
}

// within adds the step that leads to the misspelling from one level further out.
func (m *misspelling) within(step string) *misspelling {
	m.path = append(m.path, "/"+escapeStep(step))
	return m
}

// lookUp returns the field that a member fills or misspells, or -1. It copies only unusual names.
func (s *shape) lookUp(quoted []byte) (i int, misspelt bool) {
	name := quoted[1 : len(quoted)-1]
	if i, exact := s.byName[string(name)]; exact {
		return i, false
	}
	if bytes.IndexByte(name, '\\') >= 0 {
		name = []byte(nameOf(quoted))
	}

	var buffer [64]byte
	i, similar := s.byFoldedName[string(identity.AppendFolded(buffer[:0], name))]
	if !similar {
		return -1, false
	}
	if filled := s.find(string(name)); filled >= 0 {
		return filled, false
	}
	if identity.Misspells(string(name), s.fields[i].name) {
		return i, true
	}

	return -1, false
}

// filledBy returns the names of the fields for which an object has a member.
func (s *shape) filledBy(object []byte) map[string]bool {
	filled := make(map[string]bool)
	for quoted := range identity.Members(object) {
		if i := s.find(nameOf(quoted)); i >= 0 {
			filled[s.fields[i].name] = true
		}
	}

	return filled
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
	if len(s.fields) == 0 || len(s.filledBy(text)) > 0 {
		return nil
	}

	members := membersOf(text)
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
