package cli

import (
	"context"
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestStatusAndTheConsoleShowANotice(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, broker, log := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t), new(testkit.Log)
	db, cli := testkit.Pool(t, "pgx", url), caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + url, "SEKALI_AMQP_URL=" + broker}}
	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), broker,
		service.Config{Name: "stock", Migrate: true, Logger: log.Logger()})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = app.Close() })

	orders := service.Topic[int]{Name: "orders"}
	service.Handle(app, orders, func(context.Context, int) error {
		inboxlink.Of(app.Inbox()).History.Notify(history.Notice{Consumer: "orders", Text: "a risk: n <> 0"})
		return nil
	}, service.Options{})
	testkit.Must(t, app.Start(t.Context()))
	t.Cleanup(func() { testkit.Must(t, app.Stop(context.Background())) })

	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, app, 1) }))
	testkit.Until(t, "the notice", func() bool { return testkit.Count(t, db, "SELECT count(notices) FROM sekali_instances") > 0 })
	cli.call("status").wants(0, "Notice: orders: a risk", "; 1 notice")
	cli.call("status", "--json").wants(0, `"consumer":"orders","notice":"a risk`)
	visitConsole(t, app, "/", "", http.StatusOK, "orders: a risk", "n &lt;&gt; 0")
}
