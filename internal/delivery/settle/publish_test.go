package settle

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestShutdownGivesBackADeliveryWhoseDeadLetterIsNotConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, shutDown := context.WithCancel(t.Context())
		defer shutDown()

		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, inbox.Permanent(errBroken) })
		d := s.one(ctx, &delivered{dead: func() error {
			shutDown()
			return errors.New("queue is full")
		}})
		if !d.settled || d.acked {
			t.Errorf("%+v", d)
		}
	})
}
