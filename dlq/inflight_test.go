package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func (r *rig) cancelNewestRun() {
	r.Helper()
	runs, err := r.letters.Runs(r.Context(), 0)
	r.must(err)
	_, err = r.letters.Cancel(r.Context(), runs[0].ID, note)
	r.must(err)
}

var inSending = dlq.Filter{States: []dlq.State{dlq.Sending}}

func TestTheLettersOfACancelledRunCannotChangeWhileItMayPublishThem(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(1)
		r.pub.answer = func(string, *message.Message) error {
			r.cancelNewestRun()
			for _, change := range []func(context.Context, dlq.Filter, dlq.Note) (int64, error){
				r.letters.Reopen, r.letters.Park, r.letters.Discard,
			} {
				n, err := change(r.Context(), inSending, note)
				if n > 0 || err == nil || !strings.Contains(err.Error(), "can still publish letter 1") {
					r.Errorf("%d letters were changed on their way: %v", n, err)
				}
			}
			return nil
		}

		if _, err := r.letters.Redrive(r.Context(), r.pub, all()); !errors.Is(err, dlq.ErrCancelled) {
			r.Errorf("the run has ended with %v", err)
		}
		runs, err := r.letters.Runs(r.Context(), 0)
		r.must(err)
		if r.get(1).State != dlq.Sent || runs[0].Sent != 1 {
			r.Errorf("the letter is %s, and the list of runs counts %d as sent", r.get(1).State, runs[0].Sent)
		}
	})
}

func TestASuspendedRunDoesNotPublishWhatWasDiscardedAfterItsCancel(t *testing.T) {
	t.Parallel()
	var pool *faultdb.Pool
	d := databases[1]
	d.open = func(t testing.TB) *sql.DB {
		pool = faultdb.Open(t, "pgx", testinbox.NewSource(t, "pgx"))
		return pool.DB
	}
	r := newRig(t, d, dlq.Config{})
	r.fill(1)

	// The process stands still after it has marked its letter, when it reads the body.
	suspend := sync.OnceFunc(func() {
		r.cancelNewestRun()
		testkit.Until(t, "the letter can be discarded", func() bool {
			n, _ := r.letters.Discard(t.Context(), inSending, note)
			return n == 1
		})
	})
	var marked atomic.Bool
	pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
		if strings.Contains(text, "SET state = $1, run_id") {
			marked.Store(true)
		}
		if strings.HasPrefix(text, "SELECT") && strings.Contains(text, "WHERE id IN") && marked.CompareAndSwap(true, false) {
			suspend()
		}
		return nil
	}})

	r.letters.SetPublishTimeout(100 * time.Millisecond)
	if _, err := r.letters.Redrive(t.Context(), r.pub, all()); !errors.Is(err, dlq.ErrCancelled) {
		t.Errorf("the run has ended with %v", err)
	}
	if sent := r.pub.take(); len(sent) > 0 || r.get(1).State != dlq.Discarded {
		t.Errorf("%d messages were published, and the letter is %s", len(sent), r.get(1).State)
	}
}
