package txn

import (
	"database/sql"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
)

// This file reads what the standard library keeps private, see ADR 19.

// unknownGoroutines counts the traces that name no goroutine.
var unknownGoroutines atomic.Uint64

// GoroutineID returns the beginning of a stack trace, such as "goroutine 7". Should Go change that, each call gets
// another ID: callers then wait for themselves and fail, instead of overlapping.
func GoroutineID() string {
	var trace [32]byte
	id, _, _ := strings.Cut(string(trace[:runtime.Stack(trace[:], false)]), " [")
	if !strings.HasPrefix(id, "goroutine ") {
		return strconv.FormatUint(unknownGoroutines.Add(1), 10)
	}
	return id
}

// ofInner returns the Tx that BindInner gave to v, or nil. Package sql has no accessor for the driver's transaction.
func ofInner(v reflect.Value) *Tx {
	if v.Type() != reflect.TypeFor[*sql.Tx]() {
		return nil
	}

	field := v.Elem().FieldByName("txi")
	if field.Kind() != reflect.Interface {
		return nil
	}
	if inner := field.Elem(); inner.Kind() == reflect.Pointer {
		return load(&handlers, (*byte)(inner.UnsafePointer()))
	}
	return nil
}
