package pgxinbox

import (
	"bytes"
	sqldriver "database/sql/driver"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// snapshot returns arguments that share no mutable memory with args. ok is false if that is not possible, or if args
// has an option that only Exec accepts.
func snapshot(args []any) (copied []any, ok bool) {
	copied = make([]any, len(args))
	for i, arg := range args {
		switch arg := arg.(type) {
		case string:
			copied[i] = strings.Clone(arg) // zero-copy parsers return strings over a buffer that they reuse
			continue
		case []byte:
			copied[i] = bytes.Clone(arg)
			continue
		case nil, int, int32, int64, float64, bool, time.Time:
			copied[i] = arg
			continue
		case pgx.NamedArgs, pgx.StrictNamedArgs:
		case pgx.QueryRewriter, pgx.QueryExecMode:
			return nil, false
		}

		copied[i] = arg
		if !detach(reflect.ValueOf(&copied[i]).Elem(), place{}) {
			return nil, false
		}
	}
	return copied, true
}

// maxDepth ends the walk through values that refer to themselves.
const maxDepth = 16

// place is where a value is in its argument.
type place struct {
	depth     int
	inEncoder bool // a method encodes it, and may compare its pointers with sentinels
}

// encoders are the usual ways in which pgx lets a value encode itself.
var encoders = []reflect.Type{
	reflect.TypeFor[sqldriver.Valuer](),
	reflect.TypeFor[json.Marshaler](),
	reflect.TypeFor[encoding.TextMarshaler](),
	reflect.TypeFor[fmt.Stringer](),
	reflect.TypeFor[pgtype.TextValuer](),
	reflect.TypeFor[pgtype.BytesValuer](),
	reflect.TypeFor[pgtype.Int64Valuer](),
}

// encoderOf reports which receivers the encoding methods of t have.
func encoderOf(t reflect.Type) (value, pointer bool) {
	if t.PkgPath() == "" {
		return false, false
	}

	for _, encoder := range encoders {
		if t.Implements(encoder) {
			value = true
		} else if reflect.PointerTo(t).Implements(encoder) {
			pointer = true
		}
	}
	return value, pointer
}

// detach replaces all that v refers to by copies, and reports whether it could.
func detach(v reflect.Value, at place) bool {
	byValue, byPointer := encoderOf(v.Type())
	at = place{at.depth + 1, at.inEncoder || byValue}

	switch kind := v.Kind(); {
	case byPointer: // the method may depend on the address, or take a lock
		return false
	case isScalar(v.Type()):
		return true
	case kind == reflect.String:
		if v.CanSet() {
			v.SetString(strings.Clone(v.String()))
		}
		return v.CanSet() || v.Len() == 0
	case at.depth > maxDepth:
		return false
	case kind == reflect.Struct:
		for _, field := range peek.EveryField(v) {
			if !detach(field, at) {
				return false
			}
		}
		return true
	case kind == reflect.Array:
		return detachElements(v, at)
	case v.IsNil():
		return true
	case !v.CanSet(), kind == reflect.Pointer && at.inEncoder:
		return false
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		return detachElements(v, at)
	case kind == reflect.Pointer:
		target, ok := detached(v.Elem(), at)
		v.Set(target.Addr())
		return ok
	case kind == reflect.Interface:
		value, ok := detached(v.Elem(), at)
		v.Set(value)
		return ok
	case kind == reflect.Map:
		return detachMap(v, at)
	}
	return false
}

func isScalar(t reflect.Type) bool {
	return t.Kind() <= reflect.Complex128 || t == reflect.TypeFor[time.Time]()
}

// detached returns an addressable deep copy of v.
func detached(v reflect.Value, at place) (_ reflect.Value, ok bool) {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied, detach(copied, at)
}

func detachElements(v reflect.Value, at place) bool {
	if isScalar(v.Type().Elem()) {
		return true
	}
	for i := range v.Len() {
		if !detach(v.Index(i), at) {
			return false
		}
	}
	return true
}

func detachMap(v reflect.Value, at place) bool {
	copied := reflect.MakeMapWithSize(v.Type(), v.Len())
	for key, value := range v.Seq2() {
		value, ok := detached(value, at)
		if !ok || !isScalar(key.Type()) && key.Kind() != reflect.String {
			return false
		}
		if key, ok = detached(key, at); !ok {
			return false
		}
		copied.SetMapIndex(key, value)
	}
	v.Set(copied)
	return true
}
