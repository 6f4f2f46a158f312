package settle

import (
	"context"
	"sync"
	"time"
)

// processRuns is shared by all consumers, because a crash ends them all.
var processRuns runLock

// runLock lets a suspect run alone. Every run shares it, but no wait between two runs does. The runs that have waited
// for one suspect begin before the next suspect.
type runLock struct {
	mu       sync.Mutex
	running  int
	waiting  int           // for reopened
	reopened chan struct{} // nil unless a suspect keeps new runs out
	drained  chan struct{} // nil unless that suspect waits for the running ones
	crowded  bool          // such a wait has failed, and the process has been busy ever since
}

// enter begins a run, which leave must end. It returns false if ctx ends during its wait.
func (l *runLock) enter(ctx context.Context) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	reopened := l.reopened
	if reopened == nil {
		l.running++
		return true
	}

	l.waiting++
	if l.await(ctx, reopened); l.reopened == reopened {
		l.waiting--
		return false
	}
	return true // reopen has counted the run
}

func (l *runLock) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.endRun()
}

// endRun is leave for a caller that holds mu.
func (l *runLock) endRun() {
	if l.running--; l.running > 0 {
		return
	}

	if l.crowded = false; l.drained != nil {
		close(l.drained)
		l.drained = nil
	}
}

// isolate makes the caller's run the only one, until it calls share. It returns false if ctx ends, or if other runs
// outlast the limit. In each case, the caller must still leave.
func (l *runLock) isolate(ctx context.Context, limit time.Duration) (alone bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.endRun()
	defer func() { l.running++ }()

	for l.reopened != nil && ctx.Err() == nil {
		l.await(ctx, l.reopened)
	}
	if l.crowded || ctx.Err() != nil { // a hanging handler must not stop all queues once for each suspect
		return false
	}

	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	l.reopened = make(chan struct{})
	for l.running > 0 && limited.Err() == nil {
		l.drained = make(chan struct{})
		l.await(limited, l.drained)
	}

	if alone = l.running == 0; !alone {
		l.crowded = ctx.Err() == nil
		l.reopen()
	}
	return alone
}

// share lets other runs begin after isolate.
func (l *runLock) share() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reopen()
}

// reopen is share for a caller that holds mu.
func (l *runLock) reopen() {
	close(l.reopened)
	l.running += l.waiting
	l.waiting, l.reopened, l.drained = 0, nil, nil
}

// await releases mu until the channel is closed or ctx ends.
func (l *runLock) await(ctx context.Context, closed <-chan struct{}) {
	l.mu.Unlock()
	defer l.mu.Lock()

	select {
	case <-closed:
	case <-ctx.Done():
	}
}
