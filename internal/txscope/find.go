package txscope

import (
	"context"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"weak"
)

var (
	handlers  sync.Map // *Scope by the transaction of a running handler
	producers sync.Map // *Scope by a weak pointer to a transaction whose end we do not see
)

// Bind makes Of find s from tx, until End. It does nothing if s is nil or tx is no pointer.
func (s *Scope) Bind(tx any) {
	if s == nil || reflect.ValueOf(tx).Kind() != reflect.Pointer {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ended && !slices.Contains(s.bound, tx) {
		s.bound = append(s.bound, tx)
		handlers.Store(tx, s)
	}
}

// End forgets the transactions of s.
func (s *Scope) End() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.ended = true
	for _, tx := range s.bound {
		handlers.CompareAndDelete(tx, s)
	}
}

// sqlTx and pgxTx tell a transaction from a connection.
type (
	sqlTx interface{ Commit() error }
	pgxTx interface {
		Commit(ctx context.Context) error
	}
)

// maxWrappers limits the search through embedded fields.
const maxWrappers = 4

// Of returns the scope of a transaction. It looks into types that embed one, such as those of sqlx and bun.
// A connection gets a new scope each time, because it runs one transaction after another.
func Of(tx any) *Scope {
	var innermost reflect.Value
	for _, v := range pointers(reflect.ValueOf(tx), maxWrappers) {
		if s := load(&handlers, v.Interface()); s != nil {
			return s
		}
		if s := ofInner(v); s != nil {
			return s
		}
		switch v.Interface().(type) {
		case sqlTx, pgxTx:
			innermost = v
		}
	}

	fresh := &Scope{Checked: new(sync.Map)}
	if !innermost.IsValid() {
		return fresh
	}

	address := (*byte)(innermost.UnsafePointer())
	key := weak.Make(address)
	if _, known := producers.LoadOrStore(key, fresh); !known {
		runtime.AddCleanup(address, func(key weak.Pointer[byte]) { producers.Delete(key) }, key)
	}
	defer runtime.KeepAlive(tx)
	return load(&producers, key)
}

func load(scopes *sync.Map, key any) *Scope {
	v, _ := scopes.Load(key)
	s, _ := v.(*Scope)
	return s
}

// pointers returns v if it is a pointer, and the pointers that it embeds.
func pointers(v reflect.Value, depth int) (all []reflect.Value) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() == reflect.Pointer && !v.IsNil() {
		all, v = append(all, v), v.Elem()
	}
	if v.Kind() != reflect.Struct || depth == 0 {
		return all
	}

	for i := range v.NumField() {
		if field := v.Type().Field(i); field.Anonymous && field.IsExported() {
			all = append(all, pointers(v.Field(i), depth-1)...)
		}
	}
	return all
}
