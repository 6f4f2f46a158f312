package service

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// errLost means that a value would not be the one in the body.
var errLost = errors.New("the value would differ from the body")

// unmarshal is json.Unmarshal for all that key rules accept: NaN, whole numbers such as 17.0, and invalid text. It
// fails if the value would have a substitute for any of them. decoded is the text as unmarshalEmpties has read it.
func unmarshal[T any](text []byte) (v T, decoded []byte, err error) {
	v, text, err = unmarshalEmpties[T](text)
	if err == nil && !identity.ValidText(text) && lostText(reflect.ValueOf(&v), make(map[reference]bool)) {
		return v, text, fmt.Errorf("%w: it has text that is invalid in its charset, or half a surrogate pair: send UTF-8, or "+
			`name the right charset in the content type, as in "application/json; charset=ISO-8859-1"`, errLost)
	}

	return v, text, err
}

func unmarshalNumbers[T any](text []byte) (v T, err error) {
	if identity.Valid(text) {
		return unmarshalFinite[T](text)
	}

	// NaN and Infinity reach the value exactly if it depends on the number that stands in for them.
	with := func(number string) (T, error) {
		return unmarshalFinite[T](identity.ReplaceLiterals(text, func(literal string) string {
			if strings.ContainsAny(literal, "NI") {
				return number
			}
			return literal
		}))
	}
	if v, err = with("1"); err != nil {
		return v, err
	}
	if other, err := with("2"); err != nil || !reflect.DeepEqual(v, other) {
		return v, fmt.Errorf("%w: it has NaN or Infinity for a field of the type: send null or a number", errLost)
	}

	return v, nil
}

// onePass has the rules of json.Unmarshal, except for its errors. For those, that func reads the whole text twice.
var onePass = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false))

// decodesAsItIs reports whether json.Unmarshal accepts a body, and gives v the same value. onePass also refuses a few types
// that json.Unmarshal takes, such as a struct with a malformed tag.
func decodesAsItIs[T any](body []byte, v *T) bool {
	if jsonv2.Unmarshal(body, v, onePass) == nil {
		return true
	}

	*v = *new(T)
	return json.Unmarshal(body, v) == nil
}

// unmarshalFinite rewrites whole numbers only if it must, because a decimal type may keep their scale.
func unmarshalFinite[T any](text []byte) (v T, err error) {
	err = json.Unmarshal(text, &v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && strings.HasPrefix(wrong.Value, "number ") {
		text = identity.ReplaceLiterals(text, func(literal string) string {
			if literal == "true" || literal == "false" {
				return literal
			}
			return identity.WholeNumber(literal)
		})
		v = *new(T)
		err = json.Unmarshal(text, &v)
	}
	if err != nil {
		return v, explainMember[T](text, err)
	}

	return v, nil
}

// explainMember adds the member and the likely fix to an error of json.Unmarshal. That func names no member if a method
// has failed, such as that of time.Time, but the errors of onePass always do.
func explainMember[T any](text []byte, err error) error {
	failed, ok := errors.AsType[*jsonv2.SemanticError](jsonv2.Unmarshal(text, new(T), onePass))
	if !ok || failed.JSONPointer == "" || failed.GoType == nil {
		return err
	}

	wrong, wrongType := errors.AsType[*json.UnmarshalTypeError](err)
	if !wrongType || wrong.Field == "" {
		err = fmt.Errorf("the member %.200q: %w", failed.JSONPointer, err)
	}

	value, _ := identity.Find(text, slices.Collect(failed.JSONPointer.Tokens()))
	if fix := likelyFix(failed.JSONKind, value, elem(failed.GoType)); fix != "" {
		return fmt.Errorf("%w: %s", err, fix)
	}

	return err
}

// likelyFix returns what to do about a value that does not fit a field of type t, or "". The value may be nil.
func likelyFix(sent jsontext.Kind, value []byte, t reflect.Type) string {
	zero := reflect.Zero(t)
	isNumber := zero.CanInt() || zero.CanUint() || zero.CanFloat()
	isComposite := t.Kind() == reflect.Struct || isContainer(t)

	switch {
	case t == reflect.TypeFor[time.Time]():
		return "time.Time reads only RFC 3339, with a time zone: give the field a type that reads the producer's format"
	case shapeOf(t).custom:
		return ""
	case sent == '"' && isNumber:
		return `if the producer quotes this number, add ",string" to the field's tag`
	case sent == '0' && t.Kind() == reflect.String:
		return "the producer sends a number: give the field a numeric type, or json.Number, which also takes a quoted one"
	case sent == '"' && isComposite && len(value) > 0 && embedded(value) != nil:
		return "the string holds JSON that was encoded twice: correct the producer, or take a string and decode it yourself"
	}

	return ""
}

// reference identifies a pointer, map or slice, to end cycles.
type reference struct {
	kind    reflect.Type
	address uintptr
}

// lostText reports whether v shows the traces of invalid text: U+FFFD in a string, or an empty field whose name is not
// ASCII. json.RawMessage keeps the bytes, and loses nothing.
func lostText(v reflect.Value, seen map[reference]bool) bool {
	if k := v.Kind(); k == reflect.Pointer || k == reflect.Map || k == reflect.Slice {
		r := reference{v.Type(), v.Pointer()}
		if seen[r] {
			return false
		}
		seen[r] = true
	}

	lost := false
	switch v.Kind() {
	case reflect.String:
		return strings.Contains(v.String(), "\ufffd")
	case reflect.Pointer, reflect.Interface:
		return lostText(v.Elem(), seen)
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && !lost; i++ {
			lost = lostText(v.Index(i), seen)
		}
	case reflect.Map:
		for entry := v.MapRange(); !lost && entry.Next(); {
			lost = lostText(entry.Key(), seen) || lostText(entry.Value(), seen)
		}
	case reflect.Struct:
		for f, value := range peek.EveryField(v) {
			name := cmp.Or(tagOf(f).name, f.Name)
			if utf8.RuneCountInString(name) < len(name) && value.IsZero() || lostText(value, seen) {
				return true
			}
		}
	default:
	}

	return lost
}
