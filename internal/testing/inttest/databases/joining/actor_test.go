package joining

import (
	"context"
	"errors"
	"strconv"
)

var errBusiness = errors.New("the handler's own error")

// An actor executes the steps of one goroutine, on a joining pool or on a plain one.
type actor struct {
	ctx       context.Context
	outside   handle // another pool
	plain     bool
	handles   map[string]handle
	contexts  map[string]context.Context // of transactions
	cancels   map[string]context.CancelFunc
	succeeded map[int]bool
	last      int64
	firstNow  string
	err       error // ends the actor: only deferred steps follow
}

func newActor(ctx context.Context, db, outside handle) *actor {
	return &actor{
		ctx: ctx, outside: outside, handles: map[string]handle{"db": db}, succeeded: map[int]bool{},
		contexts: map[string]context.Context{}, cancels: map[string]context.CancelFunc{},
	}
}

// do executes a step, and returns what the program saw.
func (a *actor) do(s step) (result string) {
	if a.err != nil {
		if !a.succeeded[s.deferred] {
			return "(skipped)"
		}
		if s.verb == commit {
			s.verb = rollback
		}
	}

	var err error
	if s.spawned {
		done := make(chan struct{})
		go func() {
			defer close(done)
			result, err = a.call(s)
		}()
		<-done
	} else {
		result, err = a.call(s)
	}

	if err == nil {
		a.succeeded[s.id] = s.id != 0
		return result
	}
	if a.err == nil && !s.ignored {
		a.err = err
	}
	return errorKind(err)
}

func (a *actor) call(s step) (result string, err error) {
	ctx, on := a.ctx, a.handles[s.on]
	if own, ok := a.contexts[s.on]; ok {
		ctx = own
	}
	if s.ended && s.on == "session" {
		return "", context.Canceled // as the pool that this connection stands for; a sql.Conn asks the driver
	}
	if s.ended {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		cancel()
	}
	var args []any
	if s.arg == lastValue {
		args = []any{a.last}
	} else if s.arg != "" {
		args = []any{s.arg}
	}

	switch s.verb {
	case exec:
		_, err = on.exec(ctx, s.sql, args...)
	case write:
		var n int64
		n, err = on.exec(ctx, s.sql, args...)
		result = "rows: " + strconv.FormatInt(n, 10)
	case query:
		result, err = on.query(ctx, s.sql, args...)
		a.last, _ = strconv.ParseInt(result, 10, 64)
		if s.clock && err == nil {
			result = a.compareClock(result)
		}
	case peek:
		result, err = a.outside.query(context.Background(), s.sql)
	case begin:
		a.contexts[s.opens], a.cancels[s.opens] = context.WithCancel(ctx) //nolint:fatcontext // each derives from the handler's
		err = a.keep(s.opens)(on.begin(a.contexts[s.opens], s.readOnly))
	case acquire:
		err = a.keep(s.opens)(on.acquire(ctx))
	case cancelTx:
		if _, ok := on.(sqlHandle); ok && a.plain {
			_ = on.end(ctx, rollback) // database/sql would do so in the background, and reconnect
		}
		a.cancels[s.on]()
	case commit, rollback, release:
		err = on.end(ctx, s.verb)
		delete(a.handles, s.on)
	case giveUp:
		err = errBusiness
	}
	return result, err
}

func (a *actor) keep(name string) func(handle, error) error {
	return func(h handle, err error) error {
		if err == nil {
			a.handles[name] = h
		}
		return err
	}
}

const sameTime = "the first time"

func (a *actor) compareClock(now string) string {
	if a.firstNow == "" || a.firstNow == now {
		a.firstNow = now
		return sameTime
	}
	return "another time"
}

// abandon ends the handles that the remaining steps would have ended.
func (a *actor) abandon(rest []step) {
	a.err = errBusiness
	for _, s := range rest {
		if s.verb == commit {
			s.verb = rollback
		}
		if s.verb == exec && a.succeeded[s.deferred] || (s.verb == rollback || s.verb == release) && a.handles[s.on] != nil {
			_, _ = a.call(s)
		}
	}
}
