package outbox_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// lastMoment is a target whose first confirm takes all the time that a page has.
type lastMoment struct{ scripted }

func (l *lastMoment) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if len(l.confirmed) == 0 {
		<-ctx.Done()
	}
	return l.scripted.PublishEach(ctx, topic, msgs...)
}

func TestAMessageThatItsPageHadNoTimeForIsSentLater(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("orders", message.NewMessage("a", nil)))
		testkit.Must(t, r.outbox.In(r.db).Publish("invoices", message.NewMessage("b", nil)))

		target := &lastMoment{}
		stop := r.relay(target)
		time.Sleep(time.Minute)
		stop()

		same(t, "confirmed", target.confirmed, []string{"a", "b"})
	})
}
