package txn

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Key is the context key of a *Scope.
type Key struct{}

// ClaimKey is the context key of a message's driver.Claim. A batch has one transaction and many claims, and the handler
// of a call has a claim and no transaction.
type ClaimKey struct{}

// Scope says where the writes of a context go. A new transaction begins with a new Scope.
type Scope struct {
	// Tx is the innermost transaction, or nil.
	Tx *Tx
	// OnPool: statements on a joining pool stay outside of Tx.
	OnPool bool
	// AllowPool: without a Tx, a strict pool runs statements by themselves.
	AllowPool bool
	// EveryInstance is set in a handler that each instance runs, without a claim. A strict pool runs only its reads.
	EveryInstance bool
	// Later is set in the handler of a call, whose messages are written with its answer.
	Later Later
	// Call is set together with Later.
	Call Call
	// Around is set in the func of inbox.Around.
	Around Around
	// Origin is set together with Around, see Tx.Origin.
	Origin string

	savepoint *savepoint // the innermost one, or nil
}

// Around is a message that an inbox has admitted, and whose transaction is yet to begin.
type Around interface {
	Consumer() string
	// ExpectHandler says that the user's code will run in that transaction, which then has the inbox's isolation level.
	ExpectHandler()
}

// Later calls fn in the transaction that writes the answer of a call. It returns an error if the call's handler has
// returned already.
type Later func(fn func(ctx context.Context) error) error

// ScopeOf returns the zero Scope outside of handlers.
func ScopeOf(ctx context.Context) Scope {
	if s, ok := ctx.Value(Key{}).(*Scope); ok {
		return *s
	}
	return Scope{}
}

// From returns the innermost transaction of ctx, or nil.
func From(ctx context.Context) *Tx { return ScopeOf(ctx).Tx }

// WithOnPool sets Scope.OnPool.
func WithOnPool(ctx context.Context) context.Context {
	s := ScopeOf(ctx)
	s.OnPool = true
	return context.WithValue(ctx, Key{}, &s)
}

// WithAllowPool sets Scope.AllowPool.
func WithAllowPool(ctx context.Context) context.Context {
	s := ScopeOf(ctx)
	s.AllowPool = true
	return context.WithValue(ctx, Key{}, &s)
}

// WithEveryInstance begins a Scope that has only EveryInstance.
func WithEveryInstance(ctx context.Context) context.Context {
	return context.WithValue(ctx, Key{}, &Scope{EveryInstance: true})
}

// WithAround sets Scope.Around and Scope.Origin.
func WithAround(ctx context.Context, around Around, origin string) context.Context {
	s := ScopeOf(ctx)
	s.Around = around
	s.Origin = origin
	return context.WithValue(ctx, Key{}, &s)
}

// WithCall sets Scope.Call and Scope.Later.
func WithCall(ctx context.Context, call Call, later Later) context.Context {
	s := ScopeOf(ctx)
	s.Call, s.Later = call, later
	return context.WithValue(ctx, Key{}, &s)
}

// ErrMissing is for a caller that needs the transaction of a claim, and has a context without one.
var ErrMissing = errors.New("no claim's transaction in this context: pass on the context that the handler was given")

// Use returns the store's handle for the user's own statements, or nil, and records that the handler took it.
func Use(ctx context.Context) (handle any) {
	if tx := From(ctx); tx != nil {
		tx.MarkUsed()
		tx.Bind(tx.Handle)
	}
	return ctx.Value(driver.HandleKey{}) // the test kit wraps it
}

// ErrNoTransaction is inbox.ErrNoTransaction.
var ErrNoTransaction = errors.New("the context has no transaction of this inbox: pass the handler's context " +
	"(ExecContext, BeginTx, WithContext); outside of handlers, use InTx or service.AllowPool(ctx); " +
	"only inbox.OnPool(ctx) stays out of a handler's transaction")
