package outbox_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// confirmLoser is a target that gets each message, and loses its confirm.
type confirmLoser struct{ eventIDs []string }

func (c *confirmLoser) PublishEach(_ context.Context, _ string, msgs ...*message.Message) (errs []error) {
	for _, msg := range msgs {
		c.eventIDs = append(c.eventIDs, msg.Metadata["event_id"])
		errs = append(errs, broker.Unknown.Errorf("no confirm"))
	}
	return errs
}

func TestAllCopiesOfAMessageHaveItsEventID(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("order 1", nil)))

		for _, relay := range []string{"the first relay", "its successor"} {
			target := &confirmLoser{}
			stop := r.relay(target)
			time.Sleep(10 * time.Second)
			stop()

			if len(target.eventIDs) < 2 {
				t.Fatalf("%s sent %d copies, want several", relay, len(target.eventIDs))
			}
			same(t, "the event IDs from "+relay, slices.Compact(target.eventIDs), []string{"order 1"})
		}
	})
}
