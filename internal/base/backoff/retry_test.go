package backoff_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

var errDown = errors.New("down")

func TestRetryOutlastsALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		end := time.Now().Add(24 * time.Hour) // the library's default is to give up after 15 minutes
		err := backoff.Retry(t.Context(), time.Second, time.Minute, func() error {
			if time.Now().Before(end) {
				return errDown
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
}

func TestRetryEndsWithAPermanentError(t *testing.T) {
	err := backoff.Retry(t.Context(), time.Hour, time.Hour, func() error { return backoff.Permanent(errDown) })
	if !errors.Is(err, errDown) || err.Error() != "down" {
		t.Errorf("got %v", err)
	}
}

func TestACancelledRetryKeepsTheFailureBeforeIt(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	tries := 0
	err := backoff.Retry(ctx, time.Millisecond, time.Millisecond, func() error {
		tries++
		if tries == 1 {
			return errDown
		}
		cancel()
		return ctx.Err()
	})
	if !errors.Is(err, errDown) || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
