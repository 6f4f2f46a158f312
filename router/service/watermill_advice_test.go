package service_test

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheAdviceForACallThatReadsWorks(t *testing.T) {
	t.Parallel()
	call := service.HandlerConfig{Call: &service.CallConfig{MayRepeat: true}}
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"mail": call}})

	refusal := make(chan error, 1)
	a.router.AddConsumerHandler("note", "mailed", a.pubSub, a.write)
	a.router.AddHandler("mail", "orders", a.pubSub, "mailed", a.pubSub, func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		if len(refusal) > 0 {
			ctx = service.AllowPool(ctx)
		}
		err := a.DB().QueryRowContext(ctx, "SELECT count(*) FROM effects").Scan(new(int))
		if len(refusal) == 0 {
			refusal <- err
		}
		return []*message.Message{message.NewMessage("m", nil)}, err
	})
	stop := start(t, a.App)

	a.send("orders", "1")
	until(t, "the mail is noted", func() bool { return a.effects("note") == 1 })
	stop()
	mentions(t, <-refusal, "handler of a call", "read with service.AllowPool(ctx)", "publish a message")
}

func TestTheAdviceForABusWithoutSetContextWorks(t *testing.T) {
	t.Parallel()
	var s sink
	_, p := withoutRouter(t, &s)

	msg := message.NewMessage("1", []byte("placed"))
	mentions(t, p.Publish("t", msg), "call its SetContext, also inside your own bus")
	msg.SetContext(service.AllowPool(t.Context()))
	testkit.Must(t, p.Publish("t", msg))
	s.has(t, "placed")
}

func TestTheAdviceForARepositorysIsolationWorks(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	type begin func(ctx context.Context, app *service.App) error
	viaSQL := func(ctx context.Context, app *service.App) error {
		tx, err := app.DB().BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
		if err != nil {
			return err
		}
		return tx.Commit()
	}
	check := func(t *testing.T, fix string, before, after inbox.Database, repository begin) {
		handle := func(db inbox.Database) error {
			n := notes{App: open(t, db, service.InProcess, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})}
			testkit.Must(t, n.Inbox().Register(t.Context(), inbox.Consumer{Name: "handler"}))
			return n.handle(t, func(ctx context.Context) error { return repository(ctx, n.App) })
		}
		mentions(t, handle(before), fix)
		testkit.Must(t, handle(after))
	}

	t.Run("postgres", func(t *testing.T) {
		db := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
		check(t, "set Isolation: sql.LevelRepeatableRead in pginbox.Config", pginbox.Database(db, pginbox.Config{}),
			pginbox.Database(db, pginbox.Config{Isolation: sql.LevelRepeatableRead}), viaSQL)
	})
	t.Run("mariadb", func(t *testing.T) {
		db := testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t))
		check(t, "set Isolation: sql.LevelRepeatableRead in mysqlinbox.Config",
			mysqlinbox.Database(db, mysqlinbox.Config{Isolation: sql.LevelReadCommitted}),
			mysqlinbox.Database(db, mysqlinbox.Config{Isolation: sql.LevelRepeatableRead}), viaSQL)
	})
	t.Run("pgx", func(t *testing.T) {
		pool, err := pgxpool.New(t.Context(), testinbox.NewServiceSource(t, "postgres"))
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		check(t, "set Isolation: pgx.RepeatableRead in pgxinbox.Config", pgxinbox.Database(pool, pgxinbox.Config{}),
			pgxinbox.Database(pool, pgxinbox.Config{Isolation: pgx.RepeatableRead}), func(ctx context.Context, _ *service.App) error {
				joined := pgxinbox.DB(pool, inbox.DBConfig{Lenient: true})
				return pgx.BeginTxFunc(ctx, joined, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(pgx.Tx) error { return nil })
			})
	})
}

// serve is the main function of an application that has waited for router.Running before its conversion.
func serve(ctx context.Context, app *service.App, running func()) error {
	if err := app.Start(ctx); err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = app.Stop(context.Background()) })
	running()

	return app.Wait()
}

func TestAnApplicationThatUsesStartExitsAfterARefusalAndAfterASignal(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	a := newApplication(t, db, service.Config{Handlers: map[string]service.HandlerConfig{"typo": {}}})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	mentions(t, serve(t.Context(), a.App, func() { t.Error("it runs") }), "typo")

	a = newApplication(t, db, service.Config{})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	testkit.Must(t, serve(ctx, a.App, func() {
		if !a.router.IsRunning() {
			t.Error("Start has returned before the router runs")
		}
		interrupt()
	}))
}

func TestALeftoverRunOfTheRouterIsLogged(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	a := newApplication(t, sqlite(t), service.Config{Logger: log.Logger()})

	_ = a.router.Run(t.Context())
	log.Line(t, "level=ERROR", "Running stays open", "app.Start", "in place of router.Run")
}
