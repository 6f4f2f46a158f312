package servicetest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestKeepSentApplies(t *testing.T) {
	t.Parallel()
	c := service.Config{Name: "shop", Environment: "production", KeepSent: time.Hour}
	changed := service.Topic[Order]{Name: "orders.changed", Group: func(o Order) string { return o.ID }}
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, paid, func(ctx context.Context, o Order) error {
			return changed.Publish(ctx, app, o)
		}, service.Options{KeyFunc: paid.KeyBy("id", func(o Order) string { return o.ID })})
		service.Handle(app, placed, func(ctx context.Context, o Order) error {
			return errors.Join(expired.Publish(ctx, app, o), expired.Publish(ctx, app, Order{}))
		}, service.Options{})
		return nil
	}

	shops := []*servicetest.Service{servicetest.New(t, "sqlite", sqliteinbox.Database, schema, c, setUp)}
	if testkit.Size(false, true) {
		shops = append(shops, servicetest.New(t, testkit.Postgres(t), pginbox.Database, schema, c, setUp))
	}
	for _, shop := range shops {
		shop.Deliver(t, servicetest.Send(paid, Order{ID: "o-1"}))
		if got := servicetest.Published(shop, changed); len(got) != 1 {
			t.Errorf("published: %+v", got)
		}
		mentions(t, reported(t, shop, servicetest.Send(placed, Order{ID: "o-2"})), "second message", "Topic.EventID")
	}
}
