package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Middleware wraps each run of a handler, of a batch handler and of a call. It runs inside the claim, so duplicates do
// not reach it, and what it writes with ctx commits together with the handler's writes. Around a call there is no
// transaction.
type Middleware interface {
	// Around must call next once, with ctx or a context derived from it, and wait for it. It can return an error
	// instead, or inbox.Skip to acknowledge the messages without effect. It cannot turn an error of next into success.
	Around(ctx context.Context, in Incoming, next func(ctx context.Context) error) error
}

// MiddlewareFunc makes a [Middleware] of a func.
type MiddlewareFunc func(ctx context.Context, in Incoming, next func(ctx context.Context) error) error

// Around calls f.
func (f MiddlewareFunc) Around(ctx context.Context, in Incoming, next func(ctx context.Context) error) error {
	return f(ctx, in, next)
}

// Incoming is what one run of a handler gets.
type Incoming struct {
	// Topic is the Name of the handler's topic.
	Topic string
	// Messages are not decoded yet. There is one, except in a batch. Those of a batch have one type, and agree in the
	// headers of Config.Propagate.
	Messages []*message.Message
}

// Chain makes one [Middleware] of several, for Options.Middleware. The first one is the outermost.
func Chain(all ...Middleware) Middleware {
	var flat chain
	for _, m := range all {
		if nested, ok := m.(chain); ok {
			flat = append(flat, nested...)
		} else if m != nil {
			flat = append(flat, m)
		}
	}

	return flat
}

type chain []Middleware

func (c chain) Around(ctx context.Context, in Incoming, next func(ctx context.Context) error) error {
	if len(c) == 0 {
		return next(ctx)
	}

	return c[0].Around(ctx, in, func(ctx context.Context) error { return c[1:].Around(ctx, in, next) })
}

// oneByOne reports whether a middleware takes only one message at a time.
func (c chain) oneByOne() bool {
	return slices.ContainsFunc(c, func(m Middleware) bool { _, ok := m.(*adapted); return ok })
}

// run calls a handler through the chain. It returns nil only if the handler ran once, and succeeded. began reports
// whether it was called.
func (c chain) run(ctx context.Context, in Incoming, handle func(ctx context.Context) error) (began bool, err error) {
	g := guardedRun{handle: handle}
	return g.end(c.Around(ctx, in, g.next))
}

var (
	errNotCalled = errors.New("a middleware returned nil without calling the handler: " +
		"call next, or return inbox.Skip to drop the message")
	errCalledAgain = errors.New("a middleware called the handler again, or after it had returned: " +
		"remove it, and set MaxAttempts for retries")
	errNotAwaited = errors.New("a middleware returned before the handler did, or hid its panic: " +
		"wait for next, and return an error for a panic")
	errLostContext = errors.New("a middleware gave the handler a context without its transaction: " +
		"derive the context from the one that the middleware gets")
)

// guardedRun keeps middleware from committing a run that failed, was left out, or was repeated.
type guardedRun struct {
	handle func(ctx context.Context) error

	mu      sync.Mutex
	began   bool
	ended   bool
	result  error
	refused bool // a write of the handler lacked its transaction
}

func (g *guardedRun) next(ctx context.Context) error {
	if err := g.begin(ctx); err != nil {
		return err
	}

	mark := join.RefusalMark()
	err := g.handle(ctx)

	g.mu.Lock()
	defer g.mu.Unlock()
	g.result = err
	g.refused = join.RefusedSince(mark)

	return err
}

func (g *guardedRun) begin(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()

	switch scope := txn.ScopeOf(ctx); {
	case g.began && g.result != nil:
		return fmt.Errorf("%w (%w)", g.result, errCalledAgain)
	case g.began || g.ended:
		return errCalledAgain
	case scope.Tx == nil && scope.Later == nil:
		return inbox.Permanent(errLostContext)
	}
	g.began, g.result = true, errNotAwaited

	return nil
}

// end returns the result of the run, given that of the outermost middleware.
func (g *guardedRun) end(err error) (began bool, _ error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ended = true
	if g.refused {
		join.NoteRefusal() // a middleware may have called the handler on another goroutine
	}

	switch {
	case err != nil:
	case !g.began:
		err = inbox.Permanent(errNotCalled)
	case g.result != nil:
		err = fmt.Errorf("%w (a middleware returned nil for this error: return it, or inbox.Skip)", g.result)
	}

	return g.began, err
}
