package service

// A type with UnmarshalJSON or UnmarshalJSONFrom may read a member that looks misspelt, and only its results can show that.
// So the body is decoded two more times, however many such members it has: once with all of their names corrected, and
// once with all of them blanked. A member is lost if the correction changes its field, and the blanking does not.

import (
	"encoding/json/jsontext"
	"reflect"
	"slices"
)

// lostByMethod returns a suspect that the method around it ignores, although it reads the right name, or nil. text was
// decoded as sent.
func lostByMethod[T any](text []byte, sent T, suspects []misspelling) *misspelling {
	slices.SortFunc(suspects, func(a, b misspelling) int { return a.start - b.start })

	// After an error, a value differs or proves nothing.
	corrected, _ := unmarshalNumbers[T](renamed(text, suspects, func(m *misspelling) string { return m.field().name }))
	if reflect.DeepEqual(sent, corrected) {
		return nil
	}
	blanked, _ := unmarshalNumbers[T](renamed(text, suspects, func(*misspelling) string { return "" }))

	whole := &trial{sent: reflect.ValueOf(sent), corrected: reflect.ValueOf(corrected), blanked: reflect.ValueOf(blanked)}
	w := spellingWalk{Text: text}
	if found := w.value(shapeOf(reflect.TypeFor[T]()), surroundings{}, whole); found != nil {
		return found
	}
	if whole.showsLoss() { // the method stores the value elsewhere, as when it sorts a list
		return &suspects[0]
	}

	return nil
}

// renamed returns a copy of text in which each suspect has another name. The suspects are in the order of the text.
func renamed(text []byte, suspects []misspelling, newName func(*misspelling) string) []byte {
	out := make([]byte, 0, len(text))
	copied := 0
	for i, m := range suspects {
		out = append(out, text[copied:m.start]...)
		out, _ = jsontext.AppendQuote(out, newName(&suspects[i])) // it replaces invalid UTF-8, as in a tag
		copied = m.end
	}

	return append(out, text[copied:]...)
}

// trial is one place in the three decoded values. A value is invalid if it lacks that place. The methods that step to an
// inner place return nil for a nil trial.
type trial struct{ sent, corrected, blanked reflect.Value }

func (t *trial) showsLoss() bool {
	sent := contentOf(t.sent)
	return reflect.DeepEqual(sent, contentOf(t.blanked)) && !reflect.DeepEqual(sent, contentOf(t.corrected))
}

// contentOf returns nil for a value that is absent, zero or unexported.
func contentOf(v reflect.Value) any {
	if !v.IsValid() || v.IsZero() || !v.CanInterface() {
		return nil
	}

	return v.Interface()
}

// field steps to a field of s. i is -1 for an unknown member.
func (t *trial) field(s *shape, i int) *trial {
	return t.step(func(v reflect.Value) (inner reflect.Value) {
		if v.Kind() == reflect.Struct && i >= 0 {
			inner, _ = v.FieldByIndexErr(s.fields[i].index) // invalid behind a nil pointer
		}
		return inner
	})
}

func (t *trial) element(n int) *trial {
	return t.step(func(v reflect.Value) (inner reflect.Value) {
		if isList := v.Kind() == reflect.Slice || v.Kind() == reflect.Array; isList && n < v.Len() {
			inner = v.Index(n)
		}
		return inner
	})
}

func (t *trial) entry(quoted []byte) *trial {
	return t.step(func(v reflect.Value) (inner reflect.Value) {
		if v.Kind() == reflect.Map && v.Type().Key().Kind() == reflect.String {
			inner = v.MapIndex(reflect.ValueOf(nameOf(quoted)).Convert(v.Type().Key()))
		}
		return inner
	})
}

func (t *trial) step(into func(reflect.Value) reflect.Value) *trial {
	if t == nil {
		return nil
	}

	return &trial{sent: into(indirect(t.sent)), corrected: into(indirect(t.corrected)), blanked: into(indirect(t.blanked))}
}
