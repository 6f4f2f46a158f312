package peek

import (
	"iter"
	"reflect"
	"strings"
)

// Field is a path of field names. Only this package can make one, so it lists every name that is read.
type Field struct{ names []string }

func field(names ...string) Field { return Field{names} }

// String returns the names, separated by dots.
func (f Field) String() string { return strings.Join(f.names, ".") }

// Of returns the field of v, behind all pointers and interfaces, or the zero Value if it is missing or nil. Package reflect
// lets no one change the result of a private field, or call its methods.
func (f Field) Of(v reflect.Value) reflect.Value {
	for _, name := range f.names {
		v = ownField(Behind(v), name)
	}

	return Behind(v)
}

// TypeIn returns the declared type of the field, or nil if t lacks it.
func (f Field) TypeIn(t reflect.Type) reflect.Type {
	for _, name := range f.names {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct {
			return nil
		}
		found, ok := t.FieldByName(name)
		if !ok || len(found.Index) != 1 {
			return nil
		}
		t = found.Type
	}

	return t
}

// ownField ignores the fields of embedded structs.
func ownField(v reflect.Value, name string) reflect.Value {
	if v.Kind() == reflect.Struct {
		if f, ok := v.Type().FieldByName(name); ok && len(f.Index) == 1 {
			return v.Field(f.Index[0])
		}
	}

	return reflect.Value{}
}

// Reach returns the address of a field as a T whose methods can be called.
func Reach[T any](f Field, v reflect.Value) (found T, ok bool) {
	if pointer := unlock(f.Of(v)); pointer.IsValid() {
		return reflect.TypeAssert[T](pointer)
	}

	return found, false
}

// unlock returns a pointer to v that is usable although private fields have led to v, or the zero Value.
func unlock(v reflect.Value) reflect.Value {
	if !v.CanAddr() {
		return reflect.Value{}
	}

	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer())
}

// Behind follows pointers and interfaces. It returns the zero Value for nil.
func Behind(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}

	return v
}

// Public returns an exported field of the struct behind v, or the zero Value. It is for types that must not be linked.
func Public(v reflect.Value, name string) (found reflect.Value) {
	if v = Behind(v); v.Kind() == reflect.Struct {
		if f, ok := v.Type().FieldByName(name); ok && f.IsExported() {
			found, _ = v.FieldByIndexErr(f.Index)
		}
	}

	return found
}

// EveryField returns the public and private fields of a struct.
func EveryField(v reflect.Value) iter.Seq2[reflect.StructField, reflect.Value] { return v.Fields() }

// Identity returns a pointer of any type as a key for maps and weak pointers, or nil for other values. Never follow it.
func Identity(pointer reflect.Value) *byte {
	if pointer.Kind() != reflect.Pointer {
		return nil
	}

	return (*byte)(pointer.UnsafePointer())
}
