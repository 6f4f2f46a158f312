package brokers

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// The Close of a pgxpool waits for the connections that are in use, so a hanging statement would keep its process alive.
func TestAStopAbortsThePgxTransactionsOnASilentDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	proxy, database := behindProxy(t, testkit.NewPostgresDatabase(t))
	broker := testkit.NewVirtualHost(t)
	pool, err := pgxpool.New(t.Context(), database)
	testkit.Must(t, err)
	defer pool.Close()
	defer proxy.Heal()

	store := pgxinbox.Database(pool, pgxinbox.Config{Config: inbox.Config{Deadline: time.Hour}})
	app, err := service.Open(t.Context(), store, broker, service.Config{
		Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger(), Router: router.Config{CloseTimeout: stopTimeout},
	})
	testkit.Must(t, err)
	defer app.Close()

	running, terminate := context.WithCancel(t.Context())
	defer terminate()
	failed := make(chan error, 1)
	var once sync.Once
	service.Handle(app, service.Topic[int]{Name: "orders"}, func(ctx context.Context, _ int) error {
		proxy.BlackHole()
		terminate()
		_, err := pgxinbox.DB(pool, inbox.DBConfig{Lenient: true}).Exec(ctx, "SELECT 1")
		once.Do(func() { failed <- err })
		return err
	}, service.Options{})

	ch := testkit.Channel(t, broker)
	testkit.Declare(t, ch, amqp.Table{"x-queue-type": "quorum"}, "orders")
	testkit.Must(t, ch.Publish("", "orders", false, false, amqp.Publishing{MessageId: "1", Body: []byte("1")}))
	if app.Run(running) == nil {
		t.Error("Run does not report the handler that hangs")
	}

	select {
	case err := <-failed:
		if err == nil {
			t.Error("the statement has succeeded")
		}
	case <-time.After(testkit.Patience):
		t.Error("the statement still hangs")
	}
}
