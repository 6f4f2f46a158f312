package outbox_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestCancelCannotDeleteDelayedRetries(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	retry := withID("7", "")
	retry.Metadata.Set("sekali-queue", "orders")
	testkit.Must(t, r.outbox.StoreOldRetry(t.Context(), retry, time.Hour))

	_, err := r.outbox.In(r.db).Cancel("sekali retry")
	wantError(t, err, "another name")
	if n := len(r.takeRows("sekali_outbox_later")); n != 1 {
		t.Errorf("%d retries are left", n)
	}
}

// Without strict mode, the server would cut the name, and Cancel would not find the timer.
func TestANameThatMySQLWouldCutIsRefused(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "mariadb")
	r.db.SetMaxOpenConns(1)
	_, err := r.db.Exec("SET SESSION sql_mode = ''")
	testkit.Must(t, err)

	later := time.Now().Add(time.Hour)
	testkit.Must(t, r.outbox.In(r.db).PublishAt(later, strings.Repeat("n", 255), "late", withID("1", "")))
	wantError(t, r.outbox.In(r.db).PublishAt(later, strings.Repeat("n", 256), "late", withID("2", "")), "255 bytes")
}

func TestAHandlersTimerBelongsToTheServiceOfItsInbox(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	r.handle("1", func(ctx context.Context) error {
		return r.way(ctx, "In").PublishAt(time.Now().Add(time.Hour), "order-7", "late", withID("1", ""))
	})

	for _, tt := range []struct {
		service string
		want    int64
	}{{"billing", 0}, {private.Of(r.box).Service(), 1}} {
		other, _ := r.configured(outbox.Config{Service: tt.service})
		if n, err := other.outbox.In(r.db).Cancel("order-7"); n != tt.want || err != nil {
			t.Errorf("%s cancelled %d, want %d, %v", tt.service, n, tt.want, err)
		}
	}
}
