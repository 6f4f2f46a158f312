package service_test

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestWithoutKeepSentTablesIDsAndRowsAreAsReleased(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Outbox: outbox.Config{Owner: "shop"}})
	testkit.Must(t, app.Inbox().Register(t.Context(), inbox.Consumer{Name: "stock"}))

	for range 2 { // the second run is that of a restored consumer
		_, err := app.Inbox().Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "order-1"}, func(ctx context.Context) error {
			testkit.Must(t, placed.Publish(ctx, app, Order{}))
			return placed.Publish(ctx, app, Order{})
		})
		testkit.Must(t, err)
		testkit.Exec(t, db.Pool, "DELETE FROM processed_messages")
	}

	rows, err := db.Pool.Query("SELECT event_id, metadata FROM sekali_outbox")
	testkit.Must(t, err)
	defer rows.Close()

	ids := make(map[string]bool)
	for rows.Next() {
		var id, stored string
		testkit.Must(t, rows.Scan(&id, &stored))
		metadata, err := url.ParseQuery(stored)
		testkit.Must(t, err)

		const released = "amqp-content-type correlation_id sekali_cause_consumer sekali_cause_key" // as dcf7982 writes them
		if names := strings.Join(slices.Sorted(maps.Keys(metadata)), " "); names != released || uuid.MustParse(id).Version() != 7 {
			t.Errorf("event %s has the metadata %s", id, stored)
		}
		ids[id] = true
	}
	if testkit.Must(t, rows.Err()); len(ids) != 4 {
		t.Errorf("4 events have %d IDs", len(ids))
	}

	for _, table := range []string{"sekali_sent", "sekali_subscriptions", "sekali_receipts", "sekali_restores"} {
		if count(t, db.Pool, table) > 0 {
			t.Errorf("%s has rows", table)
		}
	}
}
