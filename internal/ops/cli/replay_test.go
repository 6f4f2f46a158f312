package cli

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// keeping is the services "orders" and "stock" with KeepSent, on PostgreSQL and RabbitMQ.
type keeping struct {
	caller

	url            string
	ordersDB, db   *sql.DB
	orders         *service.App
	stopStock      func()
	placed         int
	handlerDelayed time.Duration
}

const keepingQueue = "placed_stock"

var placedOrders = service.Topic[int]{Name: "placed", EventID: func(n int) string { return fmt.Sprint("order-", n) }}

func newKeeping(t *testing.T) *keeping {
	t.Helper()
	orders, stock := testkit.NewPostgresDatabase(t), testkit.NewPostgresDatabase(t)
	k := &keeping{url: testkit.NewVirtualHost(t), ordersDB: testkit.Pool(t, "pgx", orders), db: testkit.Pool(t, "pgx", stock)}
	k.caller = caller{t: t, env: []string{
		"SEKALI_INBOX_ORDERS=" + orders, "SEKALI_INBOX_STOCK=" + stock, "SEKALI_AMQP_URL=" + k.url, "SEKALI_WHO=ada",
	}}
	testkit.Exec(t, k.db, "CREATE TABLE effects (n INT)")

	k.startStock()
	k.orders, _ = k.run("orders", k.ordersDB, func(*service.App) {})

	return k
}

func (k *keeping) run(name string, db *sql.DB, handle func(*service.App)) (app *service.App, stop func()) {
	k.t.Helper()
	app, err := service.Open(k.t.Context(), pginbox.Database(db, pginbox.Config{}), k.url, service.Config{
		Name: name, Migrate: true, PubSub: true, KeepSent: service.Day, Logger: slog.New(slog.DiscardHandler),
	})
	testkit.Must(k.t, err)
	k.t.Cleanup(func() { _ = app.Close() })
	handle(app)
	stop = testkit.Serve(k.t, app)

	return app, stop
}

func (k *keeping) startStock() {
	k.t.Helper()
	_, stop := k.run("stock", k.db, func(app *service.App) {
		service.Handle(app, placedOrders, func(ctx context.Context, n int) error {
			_, err := app.DB().ExecContext(ctx, "INSERT INTO effects SELECT $1 FROM pg_sleep($2)", n, k.handlerDelayed.Seconds())
			return err
		}, service.Options{Concurrency: 4})
	})

	k.stopStock = func() {
		stop()
		testkit.Until(k.t, "the broker knows that it has stopped", func() bool {
			q, err := testkit.Channel(k.t, k.url).QueueDeclarePassive(keepingQueue, true, false, false, false, nil)
			return err == nil && q.Consumers == 0
		})
	}
}

func (k *keeping) publish(ctx context.Context, n int) error {
	return k.orders.InTx(ctx, func(ctx context.Context) (err error) {
		for range n {
			k.placed++
			err = errors.Join(err, placedOrders.Publish(ctx, k.orders, k.placed))
		}
		return err
	})
}

func (k *keeping) place(n int) {
	k.t.Helper()
	const perTransaction = 500 // each has a deadline
	for ; n > 0; n -= perTransaction {
		testkit.Must(k.t, k.publish(k.t.Context(), min(n, perTransaction)))
	}
	testkit.Until(k.t, "they are sent", func() bool { return testkit.Count(k.t, k.ordersDB, "SELECT count(*) FROM sekali_sent") == k.placed })
}

func (k *keeping) effects() int { return testkit.Count(k.t, k.db, "SELECT count(*) FROM effects") }

// settled waits for all effects, and fails if one is there twice.
func (k *keeping) settled() {
	k.t.Helper()
	testkit.Until(k.t, "each order has its effect", func() bool {
		return testkit.Count(k.t, k.db, "SELECT count(DISTINCT n) FROM effects") == k.placed
	})
	if n := k.effects(); n != k.placed {
		k.t.Fatalf("%d effects for %d orders", n, k.placed)
	}
}

// restore takes back the orders after one, and returns their IDs.
func (k *keeping) restore(after int) (lost []string) {
	k.t.Helper()
	k.stopStock()
	testkit.Exec(k.t, k.db, fmt.Sprint("DELETE FROM effects WHERE n > ", after),
		fmt.Sprint("DELETE FROM processed_messages WHERE substr(message_key, 7)::int > ", after))
	for n := after + 1; n <= k.placed; n++ {
		lost = append(lost, placedOrders.EventID(n))
	}

	return lost
}

// missing returns the event IDs that reconcile lists.
func (r result) missing() (ids []string) {
	for _, line := range r.lines() {
		if id, ok := line["event_id"].(string); ok {
			ids = append(ids, id)
		}
	}

	return ids
}

func TestReconcileNamesTheCommandThatRepairsALoss(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	k := newKeeping(t)
	k.place(15)
	k.settled()
	k.call("reconcile").wants(exitDone, "15 processed, 0 missing", "orders keeps what it has sent since")

	lost := k.restore(3)
	if got := k.call("reconcile", "--json").wants(exitLeft).missing(); !slices.Equal(got, lost) {
		t.Errorf("it lists %q, want %q", got, lost)
	}
	const fix = "sekali --in stock replay " + keepingQueue + " --why ..."
	r := k.call("--in", "stock", "reconcile", "--limit", "2").wants(exitLeft, "order-5", "10 more are not listed", "12 missing", fix)
	if strings.Contains(r.out, "order-6") {
		t.Errorf("it lists more than its limit:\n%s", r.out)
	}

	k.call("reconcile", "nobody").wants(exitFailed, "no consumer", keepingQueue)
	k.call("reconcile", "--topic", "placed").wants(exitUsage, "name it")
	k.call("reconcile", keepingQueue, "--topic", "palced").wants(exitFailed, "no kept message has the topic", "Did you mean")
	k.call("reconcile", "--since", "lately").wants(exitUsage, "not a time")
	k.call("replay").wants(exitUsage, "--why")
	k.call("replay", "--why", "restored").wants(exitUsage, "12 messages", "--yes")
	k.call("replay", "--dry-run").wants(exitDone, "would replay 12")
	if n := testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox"); n > 0 {
		t.Fatalf("%d were sent without consent", n)
	}

	k.call("--in", "stock", "replay", keepingQueue, "--why", "restored", "--yes").wants(exitDone, "replayed 12", "until the consumer runs")
	k.call("reconcile").wants(exitDone, "12 possibly queued, 0 missing")
	k.startStock()
	k.settled()
	k.call("replay", "--why", "again").wants(exitDone, "nothing to replay")
	k.call("--in", "stock", "actions").wants(exitDone, "restored", "12 of 12 sent")

	// A producer needs no inbox.
	testkit.Exec(t, k.ordersDB, "DROP TABLE sekali_processes, sekali_actions, sekali_consumers, processed_messages")
	k.call("reconcile").wants(exitDone, "15 processed")

	k.env = append(k.env, "SEKALI_INBOX_MAIL=postgres://"+testkit.ClosedAddress(t)+"/mail")
	k.call("reconcile").wants(exitFailed, "15 processed", "inbox mail is unreachable")
	k.call("replay", "--why", "again").wants(exitFailed, "nothing was replayed", "inbox mail is unreachable", "--from")
	k.call("replay", keepingQueue, "--from", "orders", "--why", "again").wants(exitDone, "nothing to replay")
}
