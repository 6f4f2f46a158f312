package replay_test

import (
	"context"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestRecoverReplaysTheMessagesOfAJobWithoutKeepSent(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		orders := r.start().process(1)
		job, err := outbox.Open(t.Context(), r.orders.db, outbox.Config{Service: "orders", Logger: quiet})
		testkit.Must(t, err)
		testkit.Must(t, job.In(r.orders.db).Publish(r.topic.Name, message.NewMessage("by-job", []byte(`"by-job"`))))
		r.awaitClaims(2)

		r.stock.stop()
		r.lose(orders[0], "by-job")
		testkit.Must(t, r.recoverStock())
		r.ranOnce(orders, []string{"by-job"})
	})
}

func TestRecoverWaitsForAConfirmedMessageThatIsNotKeptYet(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.start().process(1)
	testkit.Exec(t, r.orders.db, "CREATE TRIGGER slow BEFORE INSERT ON sekali_sent BEGIN SELECT raise(FAIL, 'later'); END")
	testkit.Must(t, r.orders.InTx(t.Context(), func(ctx context.Context) error {
		return r.topic.Publish(ctx, r.orders.App, "confirmed")
	}))
	r.awaitClaims(2)
	r.lose("confirmed")

	var log testkit.Log
	r.config.Logger = log.Logger()
	recovery := replay.Recovery{LostBroker: true, Skip: []string{"start"}, Wait: time.Millisecond}
	if replay.Recover(t.Context(), r.config, recovery, note, r.services()...) == nil {
		t.Fatalf("no error after:\n%s", log.String())
	}
	log.Line(t, "ERROR", "The outbox of orders has 1 message to send")

	testkit.Exec(t, r.orders.db, "DROP TRIGGER slow")
	recovery.Wait = 0
	testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))
	r.awaitClaims(2)
}
