package redrive

// No broker can refuse the publish of a process whose run has been cancelled. That process may only be slow or suspended,
// and then sends its present batch later. If an operator had reopened or discarded these letters meanwhile, they would be
// delivered twice, or against that decision. So a process publishes only for a limited time after it has proved its lease,
// and the letters of a cancelled run cannot be changed until that time is over.

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
)

// leaseTrust is how long after the proof of its lease a process may begin a publish without a new proof.
const leaseTrust = time.Second

// wallClock returns the time without its monotonic reading, which stands still while a machine sleeps.
func wallClock() time.Time { return time.Now().Round(0) }

// checkMayPublish comes right before a publish, whose timeout must be running already.
func (r *Runner) checkMayPublish(ctx context.Context) error {
	now := wallClock()
	if now.Sub(r.provedAt) < leaseTrust {
		return nil
	}

	r.provedAt = now

	return r.l.Write(ctx, r.keep)
}

// Senders says which letters a process may be publishing. Make it after locking the letters, because a run reserves its
// queues first.
type Senders struct {
	q    *store.Tx
	live map[string]bool          // the runs that have a process
	left map[string]time.Duration // for how long a run without a lease may still publish

	publishTimeout time.Duration
}

// NewSenders reads which runs have a process. PublishTimeout limits one publish of theirs.
func NewSenders(q *store.Tx, publishTimeout time.Duration) Senders {
	s := Senders{
		q: q, live: make(map[string]bool), left: make(map[string]time.Duration), publishTimeout: publishTimeout,
	}
	q.Each(func(scan func(...any)) {
		var run string
		scan(&run)
		s.live[run] = true
	}, "SELECT DISTINCT run_id FROM sekali_run_leases WHERE until > now()")

	return s
}

// CheckIdle refuses the change of a letter that a process may be publishing.
func (s Senders) CheckIdle(l *dead.Letter) error {
	if l.State != dead.Sending {
		return nil
	}
	if s.live[l.Run] {
		return fmt.Errorf("letter %d is being sent by run %s: wait for it, or cancel it", l.ID, l.Run)
	}

	if _, known := s.left[l.Run]; !known {
		s.left[l.Run] = 0
		for _, r := range ReadRuns(s.q, " WHERE id = ?", l.Run) {
			if r.cancelledLive {
				s.left[l.Run] = leaseTrust + s.publishTimeout - r.Run.Silent
			}
		}
	}
	if left := s.left[l.Run]; left > 0 {
		return fmt.Errorf("run %s is cancelled, but its process can still publish letter %d: try again in %s",
			l.Run, l.ID, left.Truncate(time.Second)+time.Second)
	}

	return nil
}
