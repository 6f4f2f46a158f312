package outbox

import (
	"cmp"
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/stall"
)

// Ready returns an error if the database or the broker has held up the relay of this process, or one of its topics,
// for 12 s. Backpressure from a full queue is no error. Ready does not ask the database.
// It also fails while the recovery from a restore holds the service, but not during its replay.
func (o *Outbox) Ready() error {
	if known, _ := o.link.Known(); !known.Phase.Admits(true) {
		return known.Phase.Err()
	}

	return o.progress.Check(stall.After, "outbox relay", "the database or the broker does not answer")
}

// setback is what a relay remembers of failed publishes.
type setback struct {
	err     error
	at      time.Time
	strikes int   // pages without confirms, while other messages were sent
	sent    int64 // Outbox.Sent at the last strike
}

// penalty returns how long a topic waits after its confirms did not come within took. A failover costs a confirm or
// two. Only a queue that keeps taking the time of other topics is left out for long.
func (s *setback) penalty(took time.Duration, sent int64) time.Duration {
	const free, longest = 2, 4
	if sent != s.sent {
		s.strikes, s.sent = s.strikes+1, sent
	}

	return took * time.Duration(min(max(s.strikes-free, 0), longest))
}

// watchedStep is step, and records the result for Ready.
func (r *relay) watchedStep(ctx context.Context) (idle time.Duration, err error) {
	began := time.Now()
	retries := began.After(r.table.retryAt) && began.After(r.parked.retryAt)

	r.outbox.progress.Begin()
	idle, err = r.limitedStep(ctx)

	over := retries && r.setback.at.Before(began)
	if r.renewed.IsZero() { // relays that wait for confirms take the lease in turns
		over = time.Since(r.setback.at) > leaseTime
	}
	if over && err == nil {
		r.setback = setback{}
	}
	r.outbox.progress.End(cmp.Or(err, r.setback.err))

	return idle, err
}
