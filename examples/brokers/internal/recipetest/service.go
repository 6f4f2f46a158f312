package recipetest

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

type event struct {
	Group string `json:"group"`
	N     int    `json:"n"`
}

// Service runs each kind of handler on b. None may wait for a second message, which many Pub/Subs hold back.
func Service(t *testing.T, b broker.Broker) {
	const n = 5
	ctx := t.Context()
	db := testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "stock.db")))
	testkit.Exec(t, db, "CREATE TABLE effects (id INTEGER PRIMARY KEY, kind TEXT, n INTEGER)")

	c := service.Config{Name: "stock", Migrate: true, Keep: service.Day, Logger: slog.New(slog.DiscardHandler)}
	c.Router.Stack.Delays = []time.Duration{10 * time.Millisecond}
	app, err := service.OpenOn(ctx, sqliteinbox.Database(db, sqliteinbox.Config{}), b, c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = app.Close() })

	record := func(ctx context.Context, e event) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects (kind, n) VALUES (?, ?)", e.Group, e.N)
		return err
	}
	var repaired atomic.Bool
	topic := func(name string) service.Topic[event] { return service.Topic[event]{Name: "shop." + name} }

	service.Handle(app, topic("failing"), func(ctx context.Context, e event) error {
		switch {
		case repaired.Load():
			return record(ctx, e)
		case inbox.Attempt(ctx) < 3:
			return inbox.RetryAfter(errors.New("not yet"), 10*time.Millisecond)
		}
		return inbox.Permanent(errors.New("broken"))
	}, service.Options{})
	service.Handle(app, topic("ordered"), record, service.Options{Order: &order.Config{Group: "json:/group", Number: "json:/n"}})
	service.HandleBatch(app, topic("batch"), func(ctx context.Context, events []event) (err error) {
		for _, e := range events {
			err = errors.Join(err, record(ctx, e))
		}
		return err
	}, service.Options{})
	service.HandleCall(app, topic("call"), topic("answer"), func(_ context.Context, e event) (event, error) { return e, nil },
		calls.Config{MayRepeat: true}, service.Options{})
	service.Handle(app, topic("answer"), record, service.Options{})

	kinds := []string{"failing", "ordered", "batch", "call"}
	testkit.Must(t, app.InTx(ctx, func(ctx context.Context) (err error) {
		for _, kind := range kinds {
			for i := n; i > 0; i-- {
				err = errors.Join(err, topic(kind).Publish(ctx, app, event{kind, i}))
			}
		}
		return err
	}))

	stop := testkit.Serve(t, app)
	testkit.Until(t, "the dead letters", func() bool {
		letters, err := app.Letters().Count(ctx, dlq.Filter{})
		return err == nil && letters == n
	})

	repaired.Store(true)
	_, err = app.Letters().Redrive(ctx, b.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{VirtualHost: b.Name()}})
	testkit.Must(t, err)
	testkit.Until(t, "all effects", func() bool {
		return testkit.Count(t, db, "SELECT count(DISTINCT kind || n) FROM effects") == n*len(kinds)
	})
	testkit.Must(t, app.Ready())
	stop()

	if all := testkit.Count(t, db, "SELECT count(*) FROM effects"); all != n*len(kinds) {
		t.Errorf("%d effects, want %d", all, n*len(kinds))
	}
	if testkit.Count(t, db, `SELECT count(*) FROM effects a JOIN effects b USING (kind)
		WHERE kind = 'ordered' AND a.id < b.id AND a.n > b.n`) > 0 {
		t.Error("the ordered handler ran out of order")
	}
}
