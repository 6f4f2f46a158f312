package jobs

import (
	"context"
	"sync"
	"time"
)

// Runner has the background work of one owner. All of it ends with the Runner's context, which the first failure ends.
type Runner struct {
	ctx    context.Context //nolint:containedctx // the lifetime of the work
	cancel context.CancelCauseFunc

	mu    sync.Mutex
	tasks []task
	err   error // the first one
}

type task struct {
	name     string
	stopWait time.Duration
	ended    chan struct{}
}

// NewRunner returns a Runner whose work ends with ctx at the latest. Call Stop or Wait when it is no longer needed.
func NewRunner(ctx context.Context) *Runner {
	r := new(Runner)
	r.ctx, r.cancel = context.WithCancelCause(ctx)

	return r
}

// Context ends when the work must stop.
func (r *Runner) Context() context.Context { return r.ctx }

// Repeat starts a job.
func (r *Runner) Repeat(job Job) {
	r.start(job.Name, job.StopWait, func(ctx context.Context) error {
		job.Run(ctx)
		return nil
	})
}

// Go starts work that has a loop of its own, such as a subscription. Its error stops all other work.
func (r *Runner) Go(name string, work func(ctx context.Context) error) {
	r.start(name, untilDeadline, work)
}

func (r *Runner) start(name string, stopWait time.Duration, work func(ctx context.Context) error) {
	t := task{name: name, stopWait: stopWait, ended: make(chan struct{})}
	r.mu.Lock()
	r.tasks = append(r.tasks, t)
	r.mu.Unlock()

	go func() {
		defer close(t.ended)
		r.Fail(work(r.ctx))
	}()
}

// Fail stops all work with an error, which Wait returns unless there was an earlier one. nil does nothing.
func (r *Runner) Fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if err != nil && r.err == nil {
		r.err = err
		r.cancel(err)
	}
}

// Stop ends all work, and waits for it as Wait does.
func (r *Runner) Stop(shutdown *Shutdown) error {
	r.cancel(nil)
	return r.Wait(shutdown)
}

// Wait returns the first failure, after the Runner's context and all work have ended. It waits for each job for its
// StopWait, and gives up on the rest at the deadline of shutdown, which may be nil.
func (r *Runner) Wait(shutdown *Shutdown) error {
	<-r.ctx.Done()
	stopped := time.Now()

	for i := 0; ; i++ { // work can start further work
		r.mu.Lock()
		if i == len(r.tasks) {
			defer r.mu.Unlock()
			return r.err
		}
		t := r.tasks[i]
		r.mu.Unlock()

		if left := t.stopWait - time.Since(stopped); left > 0 {
			shutdown.await(t.name, t.ended, left)
		}
	}
}
