package outbox_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A killed leader leaves its row behind, so the standby must notice that the lease in it has expired.
func TestAStandbyTakesOverFromAKilledLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("a", nil)))
		testkit.Exec(t, r.direct, "INSERT INTO sekali_outbox_relay (id, holder, target, until) "+
			"VALUES (1, 'id=dead', '"+string(relaylease.Unnamed)+"', (unixepoch() + 9) * 1000)")

		target := new(scripted)
		stop := r.relay(target)
		defer stop()
		synctest.Wait() // it follows the leader now

		// The database's clock is real, so the lease does not expire with the bubble's time.
		testkit.Exec(t, r.direct, "UPDATE sekali_outbox_relay SET until = 1 WHERE holder = 'id=dead'")
		<-time.After(time.Minute)
		synctest.Wait()
		same(t, "confirmed", target.confirmed, []string{"a"})
	})
}
