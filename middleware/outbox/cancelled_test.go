package outbox_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestAMessageWhosePublishWasCancelledIsSentAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("a", nil)))
		got := r.relayAll(broker.Unknown.Errorf("no confirm: %w", context.Canceled), context.Canceled)
		same(t, "confirmed", got, []string{"a"})
	})
}
