package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestAnOutboxWithKeepSentRefusesASecondDefaultEvent(t *testing.T) {
	t.Parallel()
	migrate := func(ctx context.Context, db *sql.DB, c sqliteinbox.Config) error {
		return errors.Join(sqliteinbox.Migrate(ctx, db, c), replay.Migrate(ctx, db))
	}
	s := sekalitest.New(t, "sqlite", withOutbox(migrate), sqliteinbox.Open, shop)

	publishes := func(topics ...string) func(db *sql.DB) message.NoPublishHandlerFunc {
		return func(db *sql.DB) message.NoPublishHandlerFunc {
			out, err := outbox.Open(t.Context(), db, outbox.Config{KeepSent: time.Hour})
			testkit.Must(t, err)

			return func(msg *message.Message) (err error) {
				for _, topic := range topics {
					event := message.NewMessageWithContext(msg.Context(), "", []byte("sold"))
					event.Metadata.Set("sekali_group", "apple")
					err = errors.Join(err, out.Publish(topic, event))
				}
				return err
			}
		}
	}

	sekalitest.Once(t, s, order(), publishes("sales", "stock"))
	testkit.Says(t, reported(t, func(t testing.TB) { sekalitest.Once(t, s, order(), publishes("sales", "sales")) }),
		"second message", "event_id")
}
