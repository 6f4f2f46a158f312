package outbox_test

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestARelayWithoutKeepSentHoldsTimersDuringARecovery(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		restored := k.writer(time.Hour)
		cancelled := message.NewMessage("timer", nil)
		testkit.Must(t, restored.In(k.db).PublishAt(time.Now().Add(-time.Hour), "unpaid", "orders", cancelled))
		k.write(restored, "orders", "event", nil)
		k.sql("INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (now(), ?, now())", recovery.Replay)

		k.relay(k)
		testkit.Until(t, "the event is sent", func() bool { return len(k.sent) > 0 })
		if n := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox_later"); n != 1 {
			t.Fatal("the timer has fired")
		}

		k.sql("UPDATE sekali_restores SET phase = ?", recovery.Done)
		testkit.Until(t, "the timer fires", func() bool { return len(k.sent) == 2 })
	})
}
