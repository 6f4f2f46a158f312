package faults

import (
	"context"
	"database/sql"
	"fmt"
	"reflect"
	"sync"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// function is the one form of all handlers.
type function[M any] = func(ctx context.Context, msg M, each []context.Context) ([]M, error)

// uniform returns a handler in this form. It is nil if the handler is nil.
func uniform[M any](h any) function[M] {
	if v := reflect.ValueOf(h); !v.IsValid() || v.IsNil() {
		return nil
	}
	if fn, ok := as[func(M) error](h); ok {
		return func(_ context.Context, msg M, _ []context.Context) ([]M, error) { return nil, fn(msg) }
	}
	if fn, ok := as[func(M) ([]M, error)](h); ok {
		return func(_ context.Context, msg M, _ []context.Context) ([]M, error) { return fn(msg) }
	}
	if fn, ok := as[func(context.Context, M) error](h); ok {
		return func(ctx context.Context, msg M, _ []context.Context) ([]M, error) { return nil, fn(ctx, msg) }
	}
	fn, _ := as[func(context.Context, M, []context.Context) error](h)
	return func(ctx context.Context, msg M, each []context.Context) ([]M, error) { return nil, fn(ctx, msg, each) }
}

// as converts a func of a named type, for example message.HandlerFunc.
func as[F any](h any) (fn F, ok bool) {
	v, target := reflect.ValueOf(h), reflect.TypeFor[F]()
	if !v.CanConvert(target) {
		return fn, false
	}
	return reflect.TypeAssert[F](v.Convert(target))
}

// call calls the handler. here looks for it on the stack.
func call(ctx context.Context, fn func(ctx context.Context) error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic at %s: %v", here(), v)
		}
	}()
	return fn(ctx)
}

// watched is the context of a handler. It notes the first statement that fails.
type watched struct {
	context.Context //nolint:containedctx // of the handler

	mu     sync.Mutex
	failed *failure
}

// failure is a statement on the transaction of the message that did not succeed.
type failure struct {
	site      site
	statement string
}

// Value implements context.Context.
func (w *watched) Value(key any) any {
	v := w.Context.Value(key)
	if h, ok := v.(driver.SQLHandle); ok && key == (driver.HandleKey{}) {
		return &spy{h, w}
	}
	return v
}

// spy is the transaction of a handler.
type spy struct {
	driver.SQLHandle

	watched *watched
}

func (s *spy) note(at site, query string, err error) {
	s.watched.mu.Lock()
	defer s.watched.mu.Unlock()
	if err != nil && s.watched.failed == nil {
		s.watched.failed = &failure{at, query}
	}
}

// ExecContext implements driver.DBTX.
func (s *spy) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	at := here()
	res, err := s.SQLHandle.ExecContext(ctx, query, args...)
	s.note(at, query, err)
	return res, err
}

// QueryContext implements driver.DBTX.
func (s *spy) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	at := here()
	rows, err := s.SQLHandle.QueryContext(ctx, query, args...)
	s.note(at, query, err)
	return rows, err
}

// QueryRowContext implements driver.DBTX.
func (s *spy) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	at := here()
	row := s.SQLHandle.QueryRowContext(ctx, query, args...)
	s.note(at, query, row.Err())
	return row
}
