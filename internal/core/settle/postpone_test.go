package settle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestShutdownLetsAShortRetryAfterRunOut(t *testing.T) {
	for wait, held := range map[time.Duration]time.Duration{4 * time.Second: 4 * time.Second, time.Minute: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s := newSettler(Policy{MaxAttempts: 2, InPlace: time.Hour}, nil, func(int) (inbox.Outcome, error) {
				return inbox.Failed, inbox.RetryAfter(errBroken, wait)
			})
			ctx, stop := context.WithTimeout(t.Context(), time.Second)
			defer stop()

			began := time.Now()
			if d := s.one(ctx, &delivered{}); d.acked || time.Since(began) != held {
				t.Errorf("acked %t after %s, want it returned after %s", d.acked, time.Since(began), held)
			}
		})
	}
}
