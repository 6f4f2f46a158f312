package faultdb

import (
	"context"
	"database/sql/driver"
	"errors"
	"sync/atomic"
	"testing"
	"time"
)

// Kind says how a request fails. A request is a statement or a COMMIT.
type Kind string

const (
	// OneRequest means that the request is not executed.
	OneRequest Kind = "one failure"
	// Outage means that neither the request nor those that follow it are executed.
	Outage Kind = "an outage"
	// LostAnswer counts only COMMITs. The one that fails is executed.
	LostAnswer Kind = "a lost answer"
)

// Fault strikes one request of a test run.
type Fault struct {
	Kind Kind

	pool     *Pool
	target   int64 // the number of the request, from 1
	requests atomic.Int64
	struckAt atomic.Pointer[time.Time]
}

// EachFault calls run for each kind of fault at the first request, at the second, and so on, until a run has fewer
// requests. That last run of a kind has no fault. In a synctest bubble, the pauses after a failure take no time.
func (p *Pool) EachFault(t testing.TB, run func(*Fault)) {
	t.Helper()
	var f *Fault
	defer func() {
		if t.Failed() {
			t.Logf("the fault was %s at request %d", f.Kind, f.target)
		}
	}()

	for _, kind := range []Kind{OneRequest, Outage, LostAnswer} {
		for target := int64(1); ; target++ {
			f = &Fault{Kind: kind, pool: p, target: target}
			run(f)
			f.Disarm()
			if t.Failed() {
				return
			}
			if f.struckAt.Load() == nil {
				break
			}
		}
		if kind == OneRequest && f.target == 1 {
			t.Fatal("no request has failed: call Arm or During")
		}
	}
}

// Arm begins to count requests. An outage lasts a second, which is longer than all tries of one transaction.
func (f *Fault) Arm() { f.arm(time.Second) }

// Disarm lets all further requests pass.
func (f *Fault) Disarm() { f.pool.Set(Faults{}) }

// During counts the requests of an operation, and returns its error. An outage lasts until the operation gives up.
func (f *Fault) During(operation func() error) error {
	f.arm(24 * time.Hour)
	defer f.Disarm()

	return operation()
}

func (f *Fault) arm(outage time.Duration) {
	f.pool.Set(Faults{
		Statement: func(context.Context, string) error {
			if f.Kind != LostAnswer && f.strikes(outage) {
				return ErrLost
			}
			return nil
		},
		Commit: func(_ string, tx driver.Tx) error {
			switch {
			case !f.strikes(outage):
				return tx.Commit()
			case f.Kind == LostAnswer:
				return errors.Join(ErrLost, tx.Commit())
			default:
				return errors.Join(ErrLost, tx.Rollback())
			}
		},
	})
}

// strikes counts a request, and reports whether it fails.
func (f *Fault) strikes(outage time.Duration) bool {
	if f.requests.Add(1) == f.target {
		f.struckAt.Store(new(time.Now()))
		return true
	}

	began := f.struckAt.Load()
	return f.Kind == Outage && began != nil && time.Since(*began) < outage
}
