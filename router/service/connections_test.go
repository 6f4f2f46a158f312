package service_test

import (
	"context"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceThatHasStoppedKeepsNoConnection(t *testing.T) {
	t.Parallel()
	for range 5 { // a shutdown does not wait for a background check, which rarely has a connection at that moment
		if inUseAfterAStop(t) == 0 {
			return
		}
	}
	t.Error("connections are in use after each stop")
}

func inUseAfterAStop(t *testing.T) int {
	const messages = 5
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	sqldb.ForceHandOn(db)
	testkit.Exec(t, db, "CREATE TABLE effects (id TEXT)")

	app := open(t, pginbox.Database(db, pginbox.Config{}), service.InProcess, service.Config{Name: "shop", Concurrency: 1})
	orders := service.Topic[string]{Name: "orders"}
	service.Handle(app, orders, func(ctx context.Context, id string) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", id)
		return err
	}, service.Options{})
	stop := start(t, app)

	for n := range messages {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, app, strconv.Itoa(n)) }))
	}
	until(t, "all effects", func() bool { return count(t, db, "effects") == messages })
	stop()
	testkit.Must(t, app.Close())

	return db.Stats().InUse
}
