package outbox_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestNoFailureLetsARepeatedEventPassItsGuard(t *testing.T) {
	t.Parallel()
	for name, failing := range map[string]string{
		"the guards cannot be read":     "sekali_receipts WHERE consumer = ''",
		"the event cannot be set aside": "INSERT INTO sekali_outbox_aside",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newFaultyRig(t, outbox.Config{KeepSent: time.Hour})
				store, err := recovery.Open(t.Context(), r.db)
				testkit.Must(t, err)
				testkit.Must(t, store.SetMark(t.Context(), 0, recovery.Guarded, "guarded"))

				for _, topic := range []string{"guarded", "free"} {
					testkit.Must(t, r.outbox.In(r.db).Publish(topic, message.NewMessage(topic, nil)))
				}
				repeated := recovery.AppendedMetadata(store.DB, wire.HeaderRepeated+"=1")
				testkit.Exec(t, r.db, "UPDATE sekali_outbox SET metadata = "+repeated)

				r.pool.Fail(failing, faultdb.ErrLost)
				same(t, "confirmed during the failure", r.relayAll(), nil)
				r.log.Line(t, faultdb.ErrLost.Error())

				r.pool.Set(faultdb.Faults{})
				same(t, "confirmed afterwards", r.relayAll(), []string{"free"})
				if n := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_outbox_aside WHERE uuid = 'guarded'"); n != 1 {
					t.Errorf("%d events wait for the comparison, want 1", n)
				}
			})
		})
	}
}
