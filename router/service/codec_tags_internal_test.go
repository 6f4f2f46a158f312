package service

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"testing"
)

// structDrawer draws struct types whose few names often collide. It reuses types, so that one is embedded several times.
type structDrawer struct {
	*rand.Rand

	drawn []reflect.Type
}

func (d *structDrawer) oneOf(choices ...string) string { return choices[d.IntN(len(choices))] }

func (d *structDrawer) draw(depth int) reflect.Type {
	if len(d.drawn) > 0 && d.IntN(4) == 0 {
		return d.drawn[d.IntN(len(d.drawn))]
	}

	goNames := []string{"Ab", "AB", "A_b", "S", "Σ"}
	var fields []reflect.StructField
	for _, n := range d.Perm(len(goNames))[:1+d.IntN(4)] {
		f := reflect.StructField{Name: goNames[n], Type: reflect.TypeFor[int]()}
		switch kind := d.IntN(8); {
		case kind == 0:
			f.Type = reflect.TypeFor[map[string]int]()
		case kind < 4 && depth > 0:
			f.Type = d.draw(depth - 1)
			f.Anonymous = d.IntN(2) == 0
			if kind == 1 {
				f.Type = reflect.PointerTo(f.Type)
			}
		}

		name := d.oneOf("", "", "", "", "", "", "Ab", "ab", "a_b", "a-b", "σ", "-", "'ab'", "ab'c", "1'")
		options := d.oneOf("", "", "", ",", ",embed", ",embed", ",embed,omitzero", ",inline", ",unknown", ",case:strict", ",case:ignore")
		if tag := name + options; tag != "" {
			f.Tag = reflect.StructTag("json:" + strconv.Quote(tag))
		}
		fields = append(fields, f)
	}

	t := reflect.StructOf(fields)
	d.drawn = append(d.drawn, t)

	return t
}

// filledLeaf returns the index of the number or map in v that is not zero, and its kind.
func filledLeaf(v reflect.Value) ([]int, reflect.Kind) {
	v = indirect(v)
	if !v.IsValid() || v.IsZero() {
		return nil, reflect.Invalid
	}
	if v.Kind() != reflect.Struct {
		return nil, v.Kind()
	}

	for i := range v.NumField() {
		if index, kind := filledLeaf(v.Field(i)); kind != reflect.Invalid {
			return slices.Concat([]int{i}, index), kind
		}
	}

	return nil, reflect.Invalid
}

func TestFieldsAreThoseThatEncodingJSONFills(t *testing.T) {
	t.Parallel()
	members := []string{"Ab", "AB", "ab", "aB", "A_b", "a_b", "a-b", "A-B", "S", "s", "ſ", "Σ", "σ", "ς", "-", "ab'c", "'ab'", "1", ""}
	random := rand.New(rand.NewPCG(11, 12))

	for range 1000 {
		kind := (&structDrawer{Rand: random}).draw(3)
		s := shapeOf(kind)

		for _, name := range members {
			v := reflect.New(kind)
			err := json.Unmarshal(fmt.Appendf(nil, `{"%s":1}`, name), v.Interface())
			index, filled := filledLeaf(v)

			i := s.find(name)
			var agrees bool
			switch {
			case err != nil: // the number has reached a struct or a map
				agrees = i >= 0 && s.fields[i].nested != nil
			case filled == reflect.Int:
				agrees = i >= 0 && slices.Equal(s.fields[i].index, index)
			default:
				agrees = i < 0 && (s.unknown != nil) == (filled == reflect.Map)
			}
			if !agrees {
				t.Fatalf("in %v, %q fills %v (%v), but is taken for field %d of %+v", kind, name, index, err, i, s.fields)
			}

			if found, misspelt := s.lookUp([]byte(`"` + name + `"`)); misspelt && i >= 0 || !misspelt && found != i {
				t.Fatalf("in %v, %q fills field %d, but the walk finds %d, misspelt: %t", kind, name, i, found, misspelt)
			}
		}
	}
}
