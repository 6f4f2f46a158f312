package service_test

import (
	"context"
	"database/sql"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// shortageOrders is how many messages wait for the end of a shortage.
const shortageOrders = 24

// shortage is a consumer whose database lacks a resource until the test repairs it.
type shortage struct {
	*testing.T

	db       inbox.Database
	options  service.Options
	fault    func(ctx context.Context) error
	repaired atomic.Bool

	failures, letters atomic.Int64
	retried           atomic.Bool // a run was not the first attempt of its message
}

type shortageCase struct {
	store, statement string
	inSavepoint      bool
	consume          func(s *shortage) // starts the consumer, and sends it shortageOrders messages
}

func shortageCases() map[string]shortageCase {
	const (
		diskFull     = "DO $$ BEGIN RAISE SQLSTATE '53100'; END $$"
		noMemory     = "DO $$ BEGIN RAISE SQLSTATE '53200'; END $$"
		noConnection = "DO $$ BEGIN RAISE SQLSTATE '53300'; END $$"
		atCommit     = "INSERT INTO refused_at_commit VALUES (1)"
		tableFull    = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114"
		noTempFile   = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 3"
		fileFull     = "PRAGMA max_page_count = 2000; CREATE TABLE large AS SELECT zeroblob(10000000)"
	)

	return map[string]shortageCase{
		"statement":      {store: "postgres", statement: diskFull, consume: (*shortage).singles},
		"commit":         {store: "postgres", statement: atCommit, consume: (*shortage).singles},
		"savepoint":      {store: "postgres", statement: diskFull, inSavepoint: true, consume: (*shortage).singles},
		"pgx batches":    {store: "pgx", statement: noMemory, consume: (*shortage).batches},
		"pgx commit":     {store: "pgx", statement: atCommit, consume: (*shortage).ordered},
		"no connection":  {store: "postgres", statement: noConnection, consume: (*shortage).singles},
		"MySQL":          {store: "mysql", statement: tableFull, consume: (*shortage).singles},
		"MySQL ordered":  {store: "mysql", statement: noTempFile, consume: (*shortage).ordered},
		"SQLite":         {store: "sqlite", statement: fileFull, consume: (*shortage).singles},
		"Watermill lane": {store: "postgres", statement: diskFull, consume: (*shortage).watermill},
	}
}

func startShortage(t *testing.T, c shortageCase, o service.Options) *shortage {
	s := &shortage{T: t, options: o, fault: sqlFault{statement: c.statement}.exec}
	if c.inSavepoint {
		s.fault = func(ctx context.Context) error { return inbox.Savepoint(ctx, sqlFault{statement: c.statement}.exec) }
	}

	switch c.store {
	case "sqlite":
		s.db = sqlite(t)
	case "mysql":
		s.db = mysqlinbox.Database(testinbox.Open(t, "mysql", testinbox.NewSource(t, "mysql")), mysqlinbox.Config{})
	case "pgx":
		source := testinbox.NewSource(t, "pgx")
		refuseCommits(t, testinbox.Open(t, "pgx", source))
		pool, err := pgxpool.New(t.Context(), source)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		s.db = pgxinbox.Database(pool, pgxinbox.Config{})
	default:
		pool := testinbox.Open(t, "postgres", testinbox.NewSource(t, "postgres"))
		pool.SetMaxOpenConns(4) // all cases share the server
		refuseCommits(t, pool)
		s.db = pginbox.Database(pool, pginbox.Config{})
	}

	c.consume(s)
	return s
}

func refuseCommits(t *testing.T, db *sql.DB) {
	testkit.Exec(t, db, `CREATE TABLE refused_at_commit (n integer);
		CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE SQLSTATE '53100'; END $$;
		CREATE CONSTRAINT TRIGGER disk_full AFTER INSERT ON refused_at_commit INITIALLY DEFERRED
			FOR EACH ROW EXECUTE FUNCTION disk_full()`)
}

func (s *shortage) run(ctx context.Context) error {
	if inbox.Attempt(ctx) > 1 {
		s.retried.Store(true)
	}
	if s.repaired.Load() {
		return nil
	}

	s.failures.Add(1)
	return s.fault(ctx)
}

func (s *shortage) hooks() inbox.Hooks {
	return inbox.Hooks{DeadLetter: func(context.Context, inbox.Event) { s.letters.Add(1) }}
}

func (s *shortage) fill(url string) {
	ch := testkit.Channel(s, url)
	for i := range shortageOrders {
		p := amqp.Publishing{MessageId: fmt.Sprint(i), Body: []byte("order")}
		p.Headers = amqp.Table{order.GroupHeader: fmt.Sprint(i % 3), order.NumberHeader: fmt.Sprint(i/3 + 1)}
		testkit.Must(s, ch.PublishWithContext(s.Context(), "", "orders", false, false, p))
	}
}

func (s *shortage) serve(register func(app *service.App, topic service.Topic[[]byte])) {
	url := testkit.NewVirtualHost(s)
	app := open(s.T, s.db, url, service.Config{Name: "shop", Hooks: s.hooks(), Logger: new(testkit.Log).Logger()})
	register(app, service.Topic[[]byte]{Name: "orders"})
	start(s.T, app)
	s.fill(url)
}

func (s *shortage) singles() {
	s.serve(func(app *service.App, topic service.Topic[[]byte]) {
		service.Handle(app, topic, func(ctx context.Context, _ []byte) error { return s.run(ctx) }, s.options)
	})
}

func (s *shortage) ordered() {
	s.options.Order = &order.Config{}
	s.singles()
}

func (s *shortage) batches() {
	s.serve(func(app *service.App, topic service.Topic[[]byte]) {
		service.HandleBatch(app, topic, func(ctx context.Context, _ [][]byte) error { return s.run(ctx) }, s.options)
	})
}

// watermill keeps its retries in the database, and has three lanes.
func (s *shortage) watermill() {
	handlers := map[string]service.HandlerConfig{"ship": {Options: s.options}}
	app := open(s.T, s.db, service.Watermill, service.Config{
		Name: "shop", Lane: firstLetter, Hooks: s.hooks(), Handlers: handlers, Logger: new(testkit.Log).Logger(),
	})
	r, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(s, err)
	pubSub := gochannel.NewGoChannel(gochannel.Config{}, nil)
	r.AddConsumerHandler("ship", "orders", pubSub, func(msg *message.Message) error { return s.run(msg.Context()) })
	start(s.T, app)

	for i := range shortageOrders {
		testkit.Must(s, pubSub.Publish("orders", message.NewMessage(fmt.Sprintf("%d-%d", i%3, i), []byte("order"))))
	}
}

// repair expects all messages to be done within a minute, each in its first attempt.
func (s *shortage) repair() {
	s.Helper()
	s.repaired.Store(true)
	began := time.Now()

	done := func() int { return count(s.T, s.db.Pool, "processed_messages") }
	testkit.Poll(time.Minute, func() bool { return done()+int(s.letters.Load()) >= shortageOrders })

	report := s.Logf
	if done() != shortageOrders || s.letters.Load() > 0 || s.retried.Load() {
		report = s.Errorf
	}
	report("%s after the repair, %d of %d messages are done and %d are letters; %d runs failed; attempts were used: %t",
		time.Since(began).Round(time.Second), done(), shortageOrders, s.letters.Load(), s.failures.Load(), s.retried.Load())
}

func TestALackOfResourcesCostsNoAttempt(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range shortageCases() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := startShortage(t, c, service.Options{MaxAttempts: 1})
			until(t, "runs have failed", func() bool { return s.failures.Load() >= 3 })
			s.repair()
		})
	}
}

func TestAMessageThatAloneExhaustsTheDatabaseBecomesALetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := sqlite(t)
	c := service.Config{Name: "shop", Logger: new(testkit.Log).Logger()}
	c.Router.Stack.InPlace = 100 * time.Millisecond
	c.Router.Stack.Delays = []time.Duration{100 * time.Millisecond}
	app := open(t, db, service.InProcess, c)
	service.Handle(app, service.Topic[[]byte]{Name: "files"}, func(ctx context.Context, size []byte) error {
		const store = "PRAGMA max_page_count = 2000; CREATE TABLE file AS SELECT zeroblob(%s); DROP TABLE file"
		return sqlFault{statement: fmt.Sprintf(store, size)}.exec(ctx)
	}, service.Options{MaxAttempts: 1})
	start(t, app)

	send(t, app, "files", "10000000")
	small := 0
	until(t, "the large file is a letter", func() bool {
		send(t, app, "files", "10")
		small++
		return count(t, db.Pool, "sekali_dead_letters") > 0
	})
	until(t, "the small files are done", func() bool { return count(t, db.Pool, "processed_messages") == small })
}
