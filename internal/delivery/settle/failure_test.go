package settle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestARunThatAShutdownCancelsIsNotAcknowledged(t *testing.T) {
	for _, op := range []string{"claim", "handle"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, shutDown := context.WithCancel(t.Context())
			defer shutDown()
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
				shutDown()
				return inbox.Failed, &inbox.Error{Op: op, Class: driver.Cancelled, Claimed: op != "claim", Err: ctx.Err()}
			})

			d := s.one(ctx, &delivered{})

			copied := d.wait > 0 || d.letter.Reason != nil
			if !d.settled || d.acked || copied {
				t.Errorf("cancelled in %q: %+v; want it only returned to its queue", op, d)
			}
		})
	}
}

func TestAFailingMessageWaitsWithoutItsWorker(t *testing.T) {
	policy := delays()
	for name, c := range map[string]struct {
		failure error
		inPlace time.Duration
	}{
		"an error of the handler": {errBroken, 0},
		"a long RetryAfter":       {inbox.RetryAfter(errBroken, time.Minute), 0},
		"a short RetryAfter":      {inbox.RetryAfter(errBroken, time.Second), 0},
		"a rollback":              {errUndone, policy.InPlace},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			s := newSettler(policy, nil, func(int) (inbox.Outcome, error) { return inbox.Failed, c.failure })
			began := time.Now()

			d := s.one(ctx, &delivered{})

			if took := time.Since(began); !d.acked || d.wait == 0 || took > c.inPlace {
				t.Errorf("%s: %+v after %s; want a delayed retry within %s", name, d, took, c.inPlace)
			}
		})
	}
}
