package settle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAShutdownAcknowledgesNoDeliveryWhoseCopyIsUnconfirmed(t *testing.T) {
	for name, failure := range map[string]error{"retry": errBroken, "dead letter": inbox.Permanent(errBroken)} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, shutDown := context.WithCancel(t.Context())
				defer shutDown()
				publish := func() error {
					shutDown()
					return broker.Unknown.Errorf("no confirm")
				}

				s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, failure })
				d := s.one(ctx, &delivered{delay: func(time.Duration) error { return publish() }, dead: publish})

				if !d.settled || d.acked {
					t.Errorf("the delivery did not return to its queue: %+v", d)
				}
			})
		})
	}
}
