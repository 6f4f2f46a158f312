package main

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestStatusAndTheConsoleShowAHandlerThatCanLoseUpdates(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, broker, log := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t), new(testkit.Log)
	db, cli := testkit.Pool(t, "pgx", url), caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + url, "SEKALI_AMQP_URL=" + broker}}
	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), broker,
		service.Config{Name: "stock", Migrate: true, Logger: log.Logger()})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = app.Close() })

	// The tables are those of the last release at first.
	testkit.Exec(t, db, "ALTER TABLE sekali_instances DROP notices", "CREATE TABLE stock AS SELECT 'ann' AS owner, 5 AS n")
	orders := service.Topic[int]{Name: "orders"}
	service.Handle(app, orders, func(ctx context.Context, _ int) error {
		var n int
		read := app.DB().QueryRowContext(ctx, "SELECT n FROM stock WHERE owner = 'ann' AND n <> 0").Scan(&n)
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = $1", n-1)
		return errors.Join(read, err)
	}, service.Options{})
	testkit.Must(t, app.Start(t.Context()))
	t.Cleanup(func() { testkit.Must(t, app.Stop(context.Background())) })

	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, app, 1) }))
	log.Line(t, "updates can be lost")
	testkit.Until(t, "a heartbeat", func() bool { return testkit.Count(t, db, "SELECT count(*) FROM sekali_history") > 0 })
	if out := cli.call("status").wants(0).out; strings.Contains(out, "notice") {
		t.Errorf("a table without the column has a notice:\n%s", out)
	}

	cli.call("migrate", "--apply").wants(0)
	testkit.Until(t, "the notice", func() bool { return testkit.Count(t, db, "SELECT count(notices) FROM sekali_instances") > 0 })
	cli.call("status").wants(0, "Notice: orders: updates can be lost", "Concurrency:", "; 1 notice")
	cli.call("status", "--json").wants(0, `"consumer":"orders","notice":"updates can be lost`, "owner = ? AND")
	visitConsole(t, app, "/", "", http.StatusOK, "orders: updates can be lost", "n &lt;&gt; ?")
}
