package jobs

import (
	"cmp"
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Job is work that is repeated until its context ends.
type Job struct {
	*Kind

	// Step does the work once.
	Step func(ctx context.Context) Result
	// Last runs once after the end, with a context that lasts for StopWait. It may be nil.
	Last func(ctx context.Context)

	// Heartbeats show the job's lasting failures.
	Heartbeats []Heartbeat
	// Subject separates the jobs of one kind in a heartbeat, so that the success of one does not hide the other.
	Subject string
}

// Heartbeat is a *history.Recorder, or leads to one.
type Heartbeat interface {
	Job(part history.Part, subject string) *history.Job
}

// Result is what a step has found. The zero value is a success, after which the job waits as usual.
type Result struct {
	Err error
	// Inconclusive says that the step proves neither a failure nor a success, so operators keep seeing the earlier result.
	Inconclusive bool
	// Wait replaces Kind.Every before the next step, unless it is 0.
	Wait time.Duration
}

// AtOnce is the Wait of a step that has left more work.
const AtOnce = time.Nanosecond

// Run repeats the job until ctx ends. Then its failure is no longer shown, because another instance may take the job over.
func (j Job) Run(ctx context.Context) {
	defer j.report(ctx, nil)

	for wait := j.First; ctx.Err() == nil && backoff.Sleep(ctx, wait) == nil; {
		result := j.Step(ctx)
		if !result.Inconclusive {
			j.report(ctx, result.Err)
		}
		wait = cmp.Or(result.Wait, j.Every)
	}

	if j.Last != nil {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), j.StopWait)
		defer cancel()
		j.Last(last)
	}
}

func (j Job) report(ctx context.Context, err error) {
	for _, heartbeat := range j.Heartbeats {
		heartbeat.Job(j.Part, j.Subject).Report(ctx, err, j.FailureLasts)
	}
}
