package settle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestADeliveryIsNotAcknowledgedOnAnUnknownConfirm(t *testing.T) {
	for _, failure := range []error{errBroken, inbox.Permanent(errBroken)} { // a retry first, or a dead letter
		for _, answer := range []error{broker.Unknown.Errorf("no confirm"), context.DeadlineExceeded} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
				defer cancel()

				s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, failure })
				d := s.one(ctx, &delivered{delay: func(time.Duration) error { return answer }, dead: func() error { return answer }})
				if !d.settled || d.acked {
					t.Errorf("after %v: %+v", answer, d)
				}
			})
		}
	}
}

// silentOnce is a delivery whose first dead letter gets no answer.
type silentOnce struct {
	delivered

	tried bool
}

func (d *silentOnce) DeadLetter(ctx context.Context, f wire.Facts) error {
	if d.tried {
		return d.delivered.DeadLetter(ctx, f)
	}
	d.tried = true
	<-ctx.Done()
	return ctx.Err()
}

func TestALostConfirmHoldsAWorkerOnlyBriefly(t *testing.T) {
	for timeout, want := range map[time.Duration]time.Duration{time.Second: time.Second, time.Hour: 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, inbox.Permanent(errBroken) })
			s.config.PublishTimeout = timeout

			d, began := &silentOnce{}, time.Now()
			s.Delivery(t.Context(), "c", new(inbound.Delivery), d, func(context.Context) error { return nil }).Settle()
			if took := time.Since(began); !d.acked || d.letter.Reason == nil || took.Truncate(time.Second) != want {
				t.Errorf("PublishTimeout %s: %+v after %s", timeout, d, took)
			}
		})
	}
}
