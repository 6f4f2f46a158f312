package txn

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"weak"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// The outbox must find a Tx from the user's transaction alone: a copy of a Watermill message has no context.
var (
	handlers  sync.Map // *Tx by the transaction of a running handler
	producers sync.Map // *Tx by a weak pointer to a transaction whose end we do not see
)

// Bind makes Of find tx from handle, until End. It does nothing if handle is no pointer.
func (tx *Tx) Bind(handle any) {
	if reflect.ValueOf(handle).Kind() != reflect.Pointer {
		return
	}

	tx.mu.Lock()
	defer tx.mu.Unlock()
	if !tx.ended && !slices.Contains(tx.bound, handle) {
		tx.bound = append(tx.bound, handle)
		handlers.Store(handle, tx)
	}
}

// BindInner makes Of find tx from the *sql.Tx that package sql wraps around inner, which must be a pointer.
func (tx *Tx) BindInner(inner driver.Tx) {
	if address := peek.Identity(reflect.ValueOf(inner)); address != nil {
		tx.Bind(address)
	}
}

// End forgets the handles of tx.
func (tx *Tx) End() {
	tx.mu.Lock()
	defer tx.mu.Unlock()

	tx.ended = true
	for _, handle := range tx.bound {
		handlers.CompareAndDelete(handle, tx)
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

// Of returns the Tx of a user's transaction. It looks into types that embed one, such as those of sqlx and bun.
// A connection gets a new Tx each time, because it runs one transaction after another.
func Of(handle any) *Tx {
	var innermost reflect.Value
	for _, v := range pointers(reflect.ValueOf(handle), maxWrappers) {
		if tx := load(&handlers, v.Interface()); tx != nil {
			return tx
		}
		if tx := ofInner(v); tx != nil {
			return tx
		}
		switch v.Interface().(type) {
		case sqlTx, pgxTx:
			innermost = v
		}
	}

	fresh := &Tx{Checked: new(sync.Map)}
	if !innermost.IsValid() {
		return fresh
	}

	address := peek.Identity(innermost)
	key := weak.Make(address)
	if _, known := producers.LoadOrStore(key, fresh); !known {
		runtime.AddCleanup(address, func(key weak.Pointer[byte]) { producers.Delete(key) }, key)
	}
	defer runtime.KeepAlive(handle)
	return load(&producers, key)
}

// ofInner returns the Tx that BindInner gave to v, or nil.
func ofInner(v reflect.Value) *Tx {
	if tx, ok := reflect.TypeAssert[*sql.Tx](v); ok {
		return load(&handlers, peek.DriverTx(tx))
	}
	return nil
}

func load(all *sync.Map, key any) *Tx {
	v, _ := all.Load(key)
	tx, _ := v.(*Tx)
	return tx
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
