package outbox_test

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestARelayRecordsOnlyTheTopicsOfEventsThatNobodyKeeps(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		retry := &message.Message{UUID: "retry", Metadata: message.Metadata{wire.HeaderQueue: "c"}}
		testkit.Must(t, k.outbox.StoreOldRetry(t.Context(), retry, 0))
		k.write(k.writer(time.Hour), "kept", "a", nil)
		k.write(k.outbox, "not kept", "b", nil)
		stop := k.relay(k)
		for range 3 {
			<-k.sent
		}
		stop()

		k.sql("UPDATE sekali_receipts SET noted_at = ?, retry_at = ?", -time.Hour, -time.Hour)
		k.write(k.outbox, "not kept", "c", nil)
		k.relay(k)
		k.empty()

		all, err := k.store.Unkept(t.Context(), "not kept")
		testkit.Must(t, err)
		rows := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_receipts")
		if rows == 0 || len(all) != rows || all[0].Broker != keptBroker ||
			all[rows-1].Until.Sub(all[0].Since) < time.Hour {
			t.Errorf("%d rows have the periods %+v", rows, all)
		}
	})
}

func TestARelayLeavesTheTablesOfKeepSentAloneIfNobodyUsesThem(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		k.write(k.outbox, "c", "a", nil)
		k.relay(k)
		<-k.sent
		k.empty()
		if n := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_receipts"); n > 0 {
			t.Errorf("the relay has recorded %d periods", n)
		}

		// From now on, a statement on them would fail.
		testkit.Exec(t, k.db, "DROP TABLE sekali_restores", "DROP TABLE sekali_sent", "DROP TABLE sekali_receipts")
		k.write(k.outbox, "d", "b", nil)
		retry := &message.Message{UUID: "retry", Metadata: message.Metadata{wire.HeaderQueue: "c"}}
		testkit.Must(t, k.outbox.StoreOldRetry(t.Context(), retry, time.Millisecond))
		k.eventually("both messages", func() bool { return len(k.sent) == 2 })
		if k.log.Count("sekali_") > 0 {
			t.Errorf("the relay has logged:\n%s", k.log)
		}
	})
}

func TestARelayThatCannotRecordUnkeptMessagesWarnsAndGoesOn(t *testing.T) {
	t.Parallel()
	k := newKeeping(t, "sqlite")
	k.writer(time.Hour) // from now on, the database has KeepSent
	testkit.Exec(t, k.db, "DROP TABLE sekali_receipts")
	k.write(k.outbox, "c", "a", nil)
	k.relay(k)
	k.empty()
	k.eventually("a warning", func() bool { return k.log.Count("sent without KeepSent") == 1 })
}
