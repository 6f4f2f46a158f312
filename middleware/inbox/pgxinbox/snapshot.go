package pgxinbox

import (
	"reflect"
	"time"

	"github.com/jackc/pgx/v5"
)

// snapshot returns arguments that share no mutable memory with args. ok is false if that is not possible, or if args
// has an option that only Exec accepts.
func snapshot(args []any) (copied []any, ok bool) {
	copied = make([]any, len(args))
	for i, arg := range args {
		switch arg.(type) {
		case nil, string, int, int32, int64, float64, bool, time.Time:
			copied[i] = arg
			continue
		case pgx.NamedArgs, pgx.StrictNamedArgs:
		case pgx.QueryRewriter, pgx.QueryExecMode:
			return nil, false
		}

		copied[i] = arg
		if !detach(reflect.ValueOf(&copied[i]).Elem(), maxDepth) {
			return nil, false
		}
	}
	return copied, true
}

// maxDepth ends the walk through values that refer to themselves.
const maxDepth = 16

// detach replaces all that v refers to by copies, and reports whether it could.
func detach(v reflect.Value, depth int) bool {
	switch kind := v.Kind(); {
	case isScalar(v.Type()):
		return true
	case depth == 0:
		return false
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if !detach(v.Field(i), depth-1) {
				return false
			}
		}
		return true
	case kind == reflect.Array:
		return detachElements(v, depth)
	case v.IsNil():
		return true
	case !v.CanSet():
		return false
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		return detachElements(v, depth)
	case kind == reflect.Pointer:
		target, ok := detached(v.Elem(), depth)
		v.Set(target.Addr())
		return ok
	case kind == reflect.Interface:
		value, ok := detached(v.Elem(), depth)
		v.Set(value)
		return ok
	case kind == reflect.Map:
		return detachMap(v, depth)
	}
	return false
}

func isScalar(t reflect.Type) bool {
	return t.Kind() <= reflect.Complex128 || t.Kind() == reflect.String || t == reflect.TypeFor[time.Time]()
}

// detached returns an addressable deep copy of v.
func detached(v reflect.Value, depth int) (_ reflect.Value, ok bool) {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied, detach(copied, depth-1)
}

func detachElements(v reflect.Value, depth int) bool {
	if isScalar(v.Type().Elem()) {
		return true
	}
	for i := range v.Len() {
		if !detach(v.Index(i), depth-1) {
			return false
		}
	}
	return true
}

func detachMap(v reflect.Value, depth int) bool {
	copied := reflect.MakeMapWithSize(v.Type(), v.Len())
	for key, value := range v.Seq2() {
		value, ok := detached(value, depth)
		if !ok || !isScalar(key.Type()) {
			return false
		}
		copied.SetMapIndex(key, value)
	}
	v.Set(copied)
	return true
}
