package endpoint

import (
	"errors"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// tally returns the endpoint's counters. The middleware counts failures in place of the inbox, because a request can
// have several transactions, or none.
func (m *middleware) tally() *history.Tally { return inboxlink.Of(m.inbox).History.Tally(m.Name) }

// serveAndCount serves the request, and adds at most one failure to the history. A panic goes on.
func (x *exchange) serveAndCount() {
	x.tally().Settled.Store(true)

	returned := false
	defer func() {
		if returned {
			return
		}
		if v := recover(); v != nil {
			x.countFailure(errortext.Panic("the handler panicked", v))
			panic(v)
		}
		x.countFailure(errors.New("the handler left its goroutine"))
	}()

	x.serve()
	returned = true
	if x.failure != nil {
		x.countFailure(x.failure)
	}
}

func (x *exchange) countFailure(err error) {
	if !errors.Is(err, inbox.ErrNotRegistered) {
		x.tally().Fail(x.claim.Key, true, inbox.Event{Outcome: inbox.Failed, Err: err}.Cause(), err)
	}
}

// fail is refuse for a fault of the server. The cause goes only to the log and the history.
func (x *exchange) fail(p *problem, err error) {
	x.failure = err
	if x.r.Context().Err() != nil && inbox.ClassOf(err) == driver.Cancelled {
		x.failure = x.whyEnded()
		if x.started.Load() {
			x.warn(&x.endedWarning, "an idempotent request was rolled back", x.failure)
		}
	}

	x.log(p.Status, err)
	x.refuse(x.w, p)
}

func (x *exchange) log(status int, err error) {
	if x.r.Context().Err() == nil {
		x.Logger.ErrorContext(x.r.Context(), "an idempotent request failed",
			"consumer", x.Name, "method", x.r.Method, "path", x.r.URL.Path, "err", err, "status", status)
	}
}

// throttle limits a warning that clients can cause to one a minute.
type throttle struct {
	mu   sync.Mutex
	last time.Time
}

func (t *throttle) allow() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.last) < time.Minute {
		return false
	}

	t.last = time.Now()
	return true
}

func (x *exchange) warn(t *throttle, message string, err error) {
	if t.allow() {
		x.Logger.WarnContext(x.r.Context(), message,
			"consumer", x.Name, "method", x.r.Method, "path", x.r.URL.Path, "err", err)
	}
}
