package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAJobWaitsAsItsKindAndItsStepsSay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		waits := []time.Duration{0, time.Minute, 0}
		var ran []time.Duration

		r := NewRunner(t.Context())
		r.Repeat(Job{
			Kind: &Kind{First: time.Second, Every: 10 * time.Second, StopWait: time.Second},
			Step: func(context.Context) Result {
				ran = append(ran, time.Since(began))
				return Result{Wait: waits[len(ran)-1]}
			},
			Last: func(ctx context.Context) {
				<-ctx.Done()
				ran = append(ran, time.Since(began))
			},
		})
		time.Sleep(75 * time.Second)
		_ = r.Stop(nil)
		synctest.Wait()

		if got, want := fmt.Sprint(ran), "[1s 11s 1m11s 1m16s]"; got != want {
			t.Errorf("it ran at %s, want %s", got, want)
		}
	})
}

func TestTheFirstFailureEndsAllWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := errors.New("first")
		r := NewRunner(t.Context())
		r.Go("a", func(ctx context.Context) error {
			<-ctx.Done()
			return errors.New("second")
		})
		r.Go("b", func(context.Context) error { return first })

		if err := r.Wait(nil); !errors.Is(err, first) {
			t.Errorf("got %v, want the first failure", err)
		}
	})
}

func TestTheWaitsOfAStopDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		heal := make(chan struct{})
		defer close(heal)
		hang := func(context.Context) Result {
			<-heal
			return Result{}
		}
		stop := func(shutdown *Shutdown, stopWaits ...time.Duration) time.Duration {
			r := NewRunner(t.Context())
			for i, wait := range stopWaits {
				r.Repeat(Job{Kind: &Kind{Name: fmt.Sprint("job", i), StopWait: wait}, Step: hang})
			}
			synctest.Wait()

			began := time.Now()
			_ = r.Stop(shutdown)
			return time.Since(began)
		}

		var log strings.Builder
		shutdown := NewShutdown(25*time.Second, slog.New(slog.NewTextHandler(&log, nil)))
		if took := stop(shutdown, 0, time.Second, 2*time.Second); took != 2*time.Second || shutdown.Overran() {
			t.Errorf("jobs with short waits took %s, and overran: %t", took, shutdown.Overran())
		}
		if took := stop(shutdown, 0, untilDeadline, untilDeadline); took != 23*time.Second {
			t.Errorf("the rest of the stop took %s, want 23s", took)
		}

		began := time.Now()
		err := shutdown.Do("a late step", func() error { return hang(t.Context()).Err })
		if err != nil || time.Since(began) != 0 || !shutdown.Overran() {
			t.Errorf("after the deadline, a step took %s: %v", time.Since(began), err)
		}
		if strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), "waiting_for=job1") {
			t.Errorf("want one warning that names job1:\n%s", &log)
		}
	})
}
