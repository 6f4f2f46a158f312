package service_test

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// backlogRig sends numbered messages to a consumer whose claims take 1 ms. Each tenth message comes twice.
type backlogRig struct {
	t      *testing.T
	driver string
	source string
	db     *sql.DB
	broker string
	ch     *amqp.Channel

	sent           int
	handled, early atomic.Int64
}

func newBacklogRig(t *testing.T, driver string) *backlogRig {
	r := &backlogRig{t: t, driver: driver, broker: testkit.NewVirtualHost(t)}
	if driver == "mysql" {
		r.source = testkit.NewMariaDBDatabase(t)
		r.db = testkit.Pool(t, driver, r.source)
	} else {
		r.source = testkit.NewPostgresDatabase(t)
		r.db = testkit.Pool(t, "postgres", r.source)
	}
	testkit.Exec(t, r.db, "CREATE TABLE booked (id INT PRIMARY KEY, n INT)", "INSERT INTO booked VALUES (1, 0)")
	r.ch = testkit.Channel(t, r.broker)

	return r
}

// database returns the store of the rig's driver.
func (r *backlogRig) database(level sql.IsolationLevel) inbox.Database {
	switch r.driver {
	case "pgxpool":
		pool, err := pgxpool.New(r.t.Context(), r.source)
		testkit.Must(r.t, err)
		r.t.Cleanup(pool.Close)
		return pgxinbox.Database(pool, pgxinbox.Config{})
	case "mysql":
		return mysqlinbox.Database(testkit.Pool(r.t, r.driver, r.source), mysqlinbox.Config{Isolation: level})
	default:
		return pginbox.Database(testkit.Pool(r.t, r.driver, r.source), pginbox.Config{Isolation: level})
	}
}

func (r *backlogRig) delayClaims() {
	const trigger = "CREATE TRIGGER slow BEFORE INSERT ON processed_messages FOR EACH ROW "
	if r.driver == "mysql" {
		testkit.Exec(r.t, r.db, trigger+"DO SLEEP(0.001)")
		return
	}
	testkit.Exec(r.t, r.db,
		"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.001); RETURN NEW; END'",
		trigger+"EXECUTE FUNCTION slow()")
}

// book is the handler of message n. It must see the commits of all earlier messages.
func (r *backlogRig) book(ctx context.Context, n int) error {
	tx := txn.From(ctx)
	if tx.Early {
		r.early.Add(1)
	}
	tx.AfterCommit(func() { r.handled.Add(1) })

	changed, err := r.exec(ctx, fmt.Sprintf("UPDATE booked SET n = n + 1 WHERE id = 1 AND n = %d", n))
	if err == nil && changed != 1 {
		r.t.Errorf("message %d does not follow exactly the messages before it", n)
	}

	return err
}

func (r *backlogRig) exec(ctx context.Context, statement string) (changed int64, err error) {
	if r.driver == "pgxpool" {
		tx, err := pgxinbox.Tx(ctx)
		if err != nil {
			return 0, err
		}
		tag, err := tx.Exec(ctx, statement)
		return tag.RowsAffected(), err
	}

	tx, err := inbox.Tx(ctx)
	if err != nil {
		return 0, err
	}
	result, err := tx.ExecContext(ctx, statement)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (r *backlogRig) send(count int) {
	for range count {
		id := strconv.Itoa(r.sent)
		msg := amqp.Publishing{MessageId: id, Headers: amqp.Table{"_watermill_message_uuid": id}, Body: []byte(id)}
		testkit.Must(r.t, r.ch.PublishWithContext(r.t.Context(), "", "orders", true, false, msg))
		if r.sent%10 == 9 {
			testkit.Must(r.t, r.ch.PublishWithContext(r.t.Context(), "", "orders", true, false, msg))
		}
		r.sent++
	}
}

func (r *backlogRig) drain() {
	r.send(100)
	until(r.t, "the backlog is handled", func() bool { return r.handled.Load() == int64(r.sent) })
}

// check sends backlogs until claims are early, and then stops the consumer in the middle of one.
func (r *backlogRig) check(stop func()) {
	r.delayClaims()
	until(r.t, "30 claims were early", func() bool {
		r.drain()
		return r.early.Load() >= 30
	})

	before := r.handled.Load()
	r.send(500)
	until(r.t, "the last backlog has begun", func() bool { return r.handled.Load() > before })
	stop()

	open := "pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'"
	if r.driver == "mysql" {
		open = "information_schema.innodb_trx t JOIN information_schema.processlist p ON p.id = t.trx_mysql_thread_id " +
			"WHERE p.db = DATABASE() AND t.trx_rows_modified > 0 AND p.command = 'Sleep'"
	}
	if n := count(r.t, r.db, open); n != 0 {
		r.t.Errorf("%d transactions are open after the stop", n)
	}
	booked := testkit.Count(r.t, r.db, "SELECT n FROM booked")
	if claims := count(r.t, r.db, "processed_messages"); claims != booked {
		r.t.Errorf("there are %d claims for %d effects", claims, booked)
	}
}

func (r *backlogRig) serve(level sql.IsolationLevel) (stop func()) {
	app := open(r.t, r.database(level), r.broker, service.Config{Name: "shop"})
	service.Handle(app, service.Topic[int]{Name: "orders"}, r.book, service.Options{})

	return start(r.t, app)
}

func TestAServiceClaimsItsBacklogEarly(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"postgres", "pgx", "pgxpool", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			r := newBacklogRig(t, driver)
			r.check(r.serve(sql.LevelDefault))
		})
	}
}

func TestNoClaimIsEarlyAboveReadCommitted(t *testing.T) {
	t.Parallel()
	r := newBacklogRig(t, "postgres")
	r.serve(sql.LevelRepeatableRead)
	r.delayClaims()
	r.drain()

	if n := r.early.Load(); n != 0 {
		t.Errorf("%d claims were early, so their snapshots may lack the previous commit", n)
	}
}

func TestTheMiddlewareClaimsItsBacklogEarly(t *testing.T) {
	t.Parallel()
	r := newBacklogRig(t, "postgres")
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	config := service.Config{Name: "shop", Migrate: true, Lane: service.NoLane}
	once, err := middleware.Attach(t.Context(), router, r.database(sql.LevelDefault), config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, once.Close()) })
	queues := wamqp.NewDurableQueueConfig(r.broker)
	queues.Consume.Qos.PrefetchCount = 20
	subscriber, err := sekaliamqp.NewSubscriber(queues, nil)
	testkit.Must(t, err)

	router.AddMiddleware(once.Middleware)
	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		n, _ := strconv.Atoi(msg.UUID)
		return r.book(msg.Context(), n)
	})
	r.check(testkit.Run(t, router.Run, router.Running()))
}
