package dlq_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAStoppedRunIsResumedWhereItWas(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(12)
		ctx, cancel := context.WithCancel(r.Context())
		n := 0
		r.pub.answer = func(string, *message.Message) error {
			if n++; n > 6 {
				cancel()
				return errLost
			}
			return nil
		}
		c := all()
		c.Batch = 4
		run, err := r.letters.Redrive(ctx, r.pub, c)
		if !errors.Is(err, context.Canceled) || run.State != dlq.Paused || run.Sent != 6 {
			r.Fatalf("%+v, %v", run, err)
		}
		if got := r.states(); got[dlq.Sending] != 2 || got[dlq.Sent] != 6 || got[dlq.Waiting] != 4 {
			r.Errorf("%v", got)
		}
		r.pub.answer = nil
		run, err = r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{})
		r.must(err)
		if run.Sent != 12 || run.State != dlq.Done || r.states()[dlq.Sent] != 12 {
			r.Errorf("%+v, %v", run, r.states())
		}
	})
}

func TestTheNextRunSendsLettersOfAPublisherThatPanicked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(3)
		r.pub.answer = func(string, *message.Message) error { panic("out of paper") }
		func() {
			defer func() {
				if recover() == nil {
					r.Error("the panic was swallowed")
				}
			}()
			_, _ = r.letters.Redrive(r.Context(), r.pub, all())
		}()
		if got := r.states(); got[dlq.Sending] != 3 {
			r.Errorf("%v", got)
		}
		r.pub.answer = nil
		if run := r.redrive(all()); run.Sent != 3 {
			r.Errorf("%+v", run.Counts)
		}
	})
}

func TestOnlyOneRunSendsToAQueue(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(2)
		entered, leave := make(chan struct{}), make(chan struct{})
		r.pub.answer = func(string, *message.Message) error {
			select {
			case entered <- struct{}{}:
			default:
			}
			<-leave
			return nil
		}
		done := make(chan error, 1)
		go func() {
			c := all()
			c.Lease = time.Minute
			_, err := r.letters.Redrive(context.Background(), r.pub, c)
			done <- err
		}()
		<-entered
		if _, err := r.letters.Redrive(r.Context(), r.pub, all()); !errors.Is(err, dlq.ErrBusy) {
			r.Errorf("a second run: %v", err)
		}
		runs, err := r.letters.Runs(r.Context(), 0)
		r.must(err)
		if _, err := r.letters.Resume(r.Context(), r.pub, runs[0].ID, dlq.ResumeConfig{}); !errors.Is(err, dlq.ErrBusy) {
			r.Errorf("resumed while it runs: %v", err)
		}
		if _, err := r.letters.Park(r.Context(), dlq.Filter{All: true}, note); err == nil {
			r.Error("letters that are being sent were parked")
		}
		close(leave)
		r.must(<-done)
	})
}

func TestACancelledRunStops(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(9)
		n := 0
		r.pub.after = func(string, *message.Message) {
			if n++; n == 3 {
				runs, err := r.letters.Runs(r.Context(), 0)
				r.must(err)
				run, err := r.letters.Cancel(r.Context(), runs[0].ID, note)
				if r.must(err); run.State != dlq.Cancelled {
					r.Errorf("%+v", run)
				}
			}
		}
		c := all()
		c.Batch = 3
		run, err := r.letters.Redrive(r.Context(), r.pub, c)
		if !errors.Is(err, dlq.ErrCancelled) || run.State != dlq.Cancelled {
			r.Fatalf("%+v, %v", run, err)
		}
		if got := r.states(); got[dlq.Sent] != 3 || got[dlq.Waiting] != 6 {
			r.Errorf("%v", got)
		}
		if _, err := r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{}); !errors.Is(err, dlq.ErrCancelled) {
			r.Errorf("resumed: %v", err)
		}
		r.pub.after = nil
		r.redrive(all())
	})
}

// The process of a run died, and its lease has ended. Now two operators send the letters at the same moment.
func TestTwoRunsDoNotTakeTheSameQueueOfADeadProcess(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(5)
		refuse := func(string, *message.Message) error { return errRefused } // so that all letters wait again
		r.pub.answer = refuse
		r.redrive(all())
		for range 10 {
			_, err := r.db.ExecContext(r.Context(), "INSERT INTO sekali_run_leases (queue, run_id, owner, until) SELECT 'orders', 'dead', 'dead', begun_at FROM sekali_runs LIMIT 1")
			r.must(err)
			c := all()
			c.Lease = time.Minute
			errs := make([]error, 2)
			other, ended := make(chan struct{}), make(chan struct{})
			end := sync.OnceFunc(func() { close(ended) })
			r.pub.answer = func(queue string, m *message.Message) error { // neither run goes on before the other one has sent, too, or ended
				select {
				case other <- struct{}{}:
				case <-other:
				case <-ended:
				}
				return refuse(queue, m)
			}
			var running sync.WaitGroup
			for i := range errs {
				running.Go(func() {
					defer end()
					_, errs[i] = r.letters.Redrive(r.Context(), r.pub, c)
				})
			}
			running.Wait()
			for _, err := range errs {
				if err != nil && !errors.Is(err, dlq.ErrBusy) {
					r.Fatalf("a run lost its queue: %v", err)
				}
			}
		}
	})
}
