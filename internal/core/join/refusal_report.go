package join

import (
	"context"
	"log/slog"
	"reflect"
	"runtime"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// refusalShows is how long operators see a refusal that does not recur.
const refusalShows = 10 * time.Minute

// Refusals shows operators the refused writes of one database that fail no consumer's run, as in a route or in a goroutine
// that a handler has left behind. The application may only log their errors. A nil *Refusals shows nothing.
type Refusals struct{ recurrence history.Recurrence }

var refusalsByPool sync.Map // by weak pointer

// RefusalsOf returns the same Refusals for as long as a plain pool lives.
func RefusalsOf[T any](pool *T) *Refusals { return sqldb.AttachedTo[Refusals](&refusalsByPool, pool) }

// ShowIn adds the refusals to the heartbeat of an instance.
func (r *Refusals) ShowIn(recorder *history.Recorder) {
	if r != nil {
		recorder.Track(history.Writes, &r.recurrence)
	}
}

// Refuse is RefuseWrite for a caller that knows its database.
func (r *Refusals) Refuse(log *slog.Logger, op string, err error) error {
	r.Report(err)
	return RefuseWrite(log, op, err)
}

// Report shows a refusal, unless this goroutine is in RunHandler. Operators are told to repeat the work, but a run is retried.
func (r *Refusals) Report(err error) {
	if r != nil && !isInHandler() {
		r.recurrence.Note(err, refusalShows)
	}
}

// ReportLate reports the writes among statements that came after the end of their transaction.
func (r *Rules) ReportLate(err error, queries ...string) {
	for _, query := range queries {
		if r.Words.Writes(Statement{SQL: query}) {
			r.Refusals.Report(err)
		}
	}
}

// RunHandler calls the handler of a consumer, whose failures operators see already. A refused context does not lead to
// its run, so Report looks for this function in the call stack. That costs a correct handler nothing.
func RunHandler(ctx context.Context, handler func(context.Context) error) error { return handler(ctx) }

var runHandlerName = runtime.FuncForPC(reflect.ValueOf(RunHandler).Pointer()).Name()

func isInHandler() bool {
	var stack [256]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])

	for {
		frame, more := frames.Next()
		if frame.Function == runHandlerName || !more {
			return frame.Function == runHandlerName
		}
	}
}
