package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (k *keeping) wantKept(want ...string) {
	k.Helper()
	_, ids := k.kept(recovery.SentFilter{})
	same(k, "kept", ids, want)
}

func TestMessagesThatCannotBeKeptStayAndAreSentOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ fault, repair, fix string }{
		"missing":    {"ALTER TABLE sekali_sent RENAME TO gone", "ALTER TABLE gone RENAME TO sekali_sent", "sekali migrate --apply"},
		"unwritable": {"ALTER TABLE sekali_sent ADD odd INT NOT NULL", "ALTER TABLE sekali_sent DROP odd", "give it a default"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := newKeeping(t, "pgx")
			k.write(k.writer(time.Hour), "c", "marked", nil)
			testkit.Exec(t, k.db, c.fault)
			if _, err := outbox.Open(t.Context(), k.db, outbox.Config{KeepSent: time.Hour}); !strings.Contains(fmt.Sprint(err), c.fix) {
				t.Errorf("Open returns %v", err)
			}

			k.outbox = k.writer(0)
			k.relay(k)
			k.eventually("three failures", func() bool { return k.log.Count(c.fix) >= 3 })
			testkit.Exec(t, k.db, c.repair)
			k.empty()

			if k.wantKept("marked"); len(k.sent) != 1 {
				t.Errorf("it was sent %d times", len(k.sent))
			}
		})
	}
}

func TestAMessageThatWasSetAsideIsKeptWhenItIsSent(t *testing.T) {
	t.Parallel()
	k := newKeeping(t, "sqlite")
	k.write(k.writer(time.Hour), "c", "refused", nil)
	k.before = func() error { k.before = nil; return inbox.Permanent(errFailed) }
	k.relay(k)
	k.empty()
	k.wantKept()

	testkit.Must(t, k.outbox.Retry(t.Context(), note, 1))
	k.empty()
	k.wantKept("refused")
}

func TestAMarkerThatAnOlderRelayLetThroughKeepsNothing(t *testing.T) {
	t.Parallel()
	k := newKeeping(t, "sqlite")
	leaked := &message.Message{UUID: "a", Metadata: message.Metadata{wire.MetadataKeep: "3600"}}
	testkit.Must(t, k.outbox.In(k.db).Publish("c", leaked))
	leaked.Metadata.Set(wire.HeaderQueue, "c")
	testkit.Must(t, k.outbox.StoreOldRetry(t.Context(), leaked, 0))

	k.relay(k)
	<-k.sent
	<-k.sent
	k.empty()
	k.wantKept()
}

func TestARelayWithoutTheSettingDeletesExpiredMessages(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		values := []string{"('lasting', '', '', '', '', '', now(), ?)", "('brief', '', '', '', '', '', now(), ?)"}
		values = append(values, slices.Repeat([]string{"('over', '', '', '', '', '', now(), now())"}, 1001)...)
		k.sql("INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) VALUES "+
			strings.Join(values, ", "), time.Hour, 500*time.Millisecond)

		k.relay(k)
		k.eventually("expiry", func() bool { return testkit.Count(t, k.db, "SELECT count(*) FROM sekali_sent") < 2 })
		k.wantKept("lasting")
	})
}

func TestEraseRemovesSentMessagesAndReceipts(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		const key = "ada & co"
		k := newKeeping(t, database)
		o := k.writer(time.Hour)
		testkit.Must(t, k.box.Register(t.Context(), inbox.Consumer{Name: consumer}))
		cause := func(key, id string) {
			k.handle(key, func(ctx context.Context) error {
				msg := event(ctx, "", "address")
				msg.Metadata = message.Metadata{"event_id": id, wire.HeaderCorrelation: "ada & co"}
				return o.Publish("c", msg)
			})
		}
		k.write(o, "c", key, nil)
		k.write(o, "c", "ada", nil)
		cause(key, "caused")
		cause("bob", "correlated")
		stop := k.relay(k)
		k.empty()
		stop()
		k.sql("UPDATE sekali_sent SET id = 100000 WHERE event_id = 'caused'") // in another window
		k.sql("INSERT INTO sekali_receipts VALUES ('a', ?, '', TRUE, NULL, now()), ('a', 'x', ?, TRUE, NULL, now()), "+
			"('a', 'ada', 'ada', TRUE, NULL, now())", key, key)

		if n, err := outboxlink.Of(k.outbox).EraseCaused(t.Context(), key, note); n != 2 || err != nil {
			t.Errorf("erased %d, %v; want 2", n, err)
		}
		k.wantKept("ada", "correlated")
		if n := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_receipts"); n != 1 {
			t.Errorf("%d receipts are left, want 1", n)
		}

		k.write(o, "c", key, nil) // the relay has read this one when it is erased
		k.before = func() error { _, err := k.outbox.Erase(t.Context(), key, note); return err }
		stop = k.relay(k)
		k.eventually("the relay", func() bool { return k.outbox.Sent() == 5 })
		stop()
		k.wantKept("ada")
	})
}

func TestEraseFindsARowThatMovesMeanwhile(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	k := newKeeping(t, "pgx")
	k.write(k.writer(time.Hour), "c", "ada", nil)
	blocked := func(n int) {
		k.eventually("a wait for a lock", func() bool {
			return n == testkit.Count(t, k.db, "SELECT count(*) FROM pg_stat_activity "+
				"WHERE datname = current_database() AND wait_event_type = 'Lock'")
		})
	}

	// The relay's move stops at this row, after it has taken the message from the outbox.
	tx, err := k.db.BeginTx(t.Context(), nil)
	testkit.Must(t, err)
	defer tx.Rollback()
	_, err = tx.Exec("INSERT INTO sekali_sent VALUES (1, '', '', '', '', '', '', now(), now())")
	testkit.Must(t, err)
	k.relay(k)
	blocked(1)

	erased := make(chan error, 1)
	go func() { _, err := k.outbox.Erase(t.Context(), "ada", note); erased <- err }()
	blocked(2)
	testkit.Must(t, errors.Join(tx.Rollback(), <-erased))
	k.wantKept()
}
