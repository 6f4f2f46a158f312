// Depot is the program that the tests of stored retries build against a release and against the checkout. It records how
// each message has arrived. The end of standard input stops it gracefully.
package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	_ "github.com/sekali-mq/sekali/router/activemq" // for its URLs
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	build     = flag.String("build", "", "name with which this instance signs its work")
	driver    = flag.String("driver", "", "pgx or mysql")
	dsn       = flag.String("dsn", "", "data source name")
	brokerURL = flag.String("broker", "", "URL of RabbitMQ, ActiveMQ or NATS")
	topic     = flag.String("topic", "", "topic of the entries")
	lane      = flag.String("lane", "", "set Options.Lane")
	layout    = flag.String("layout", "", `how the queue gets routing keys: "types", "queues" or "exchange"`)
)

const serviceName = "depot"

type entry struct {
	Account int `json:"account"`
	Number  int `json:"number"`
}

// typedHeaders has the headers of each message's latest delivery, by key. Only a key func sees their types.
var typedHeaders sync.Map

func main() {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()

	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	pool, err := sql.Open(*driver, *dsn)
	if err != nil {
		return err
	}
	pool.SetMaxOpenConns(10)
	pool.SetMaxIdleConns(10)
	db := pginbox.Database(pool, pginbox.Config{})
	if *driver == "mysql" {
		db = mysqlinbox.Database(pool, mysqlinbox.Config{})
	}

	config := service.Config{Name: serviceName, Concurrency: 4, Migrate: true, Keep: 30 * service.Day}
	config.Router.Stack.InPlace = time.Millisecond
	topics := applyLayout(&config)

	app, err := open(ctx, db, config)
	if err != nil {
		return err
	}
	defer app.Close()

	options := service.Options{KeyFunc: inbox.KeyFunc("id", keyOf), MaxAttempts: 1000, Lane: *lane}
	handler := func(ctx context.Context, e entry) error { return book(ctx, app.DB(), e) }
	for _, topic := range topics {
		service.Handle(app, topic, handler, options)
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("ready")

	context.AfterFunc(ctx, func() { _ = app.Stop(context.Background()) }) // Wait returns the error
	return app.Wait()
}

// applyLayout returns the topics to handle. With a layout, the entries come from the exchange amq.topic, by two routing keys.
func applyLayout(config *service.Config) []service.Topic[entry] {
	const exchange, even, odd = "amq.topic", "entry.even", "entry.odd"

	switch *layout {
	case "types": // one queue, which the test declares and binds
		config.NoDeclare = true
		return []service.Topic[entry]{
			{Name: *topic, Type: even, TypeFrom: "header:amqp-routing-key"},
			{Name: *topic, Type: odd, TypeFrom: "header:amqp-routing-key"},
		}
	case "queues":
		config.Router.Topics = rabbit.TopicExchange(exchange, serviceName)
	case "exchange":
		config.Exchange = exchange
		config.Queue = *topic
	default:
		return []service.Topic[entry]{{Name: *topic}}
	}

	return []service.Topic[entry]{{Name: even}, {Name: odd}}
}

// open passes the URL of the broker if it can. A transport of its own lives until the process exits.
func open(ctx context.Context, db inbox.Database, config service.Config) (*service.App, error) {
	if !strings.HasPrefix(*brokerURL, "nats:") {
		return service.Open(ctx, db, *brokerURL, config)
	}

	transport, err := nats.Open(*brokerURL, serviceName)
	if err != nil {
		return nil, err
	}

	return service.OpenOn(ctx, db, transport, config)
}

func keyOf(m inbox.Message) (string, error) {
	var described strings.Builder
	for _, name := range []string{"number", "digest", "tags"} {
		value, _ := m.Header(name)
		fmt.Fprintf(&described, " %T=%[1]v", value)
	}
	id, _ := m.Header("event_id")
	key := fmt.Sprint(id)
	typedHeaders.Store(key, described.String())

	return key, nil
}

// book records an entry with the highest number that its account had.
func book(ctx context.Context, db *sql.DB, e entry) error {
	var fault string
	var previous int
	err := db.QueryRowContext(ctx, fmt.Sprintf(`SELECT
		(SELECT coalesce(max(kind), '') FROM faults WHERE account = %[1]d AND number = %[2]d),
		(SELECT coalesce(max(number), 0) FROM entries WHERE account = %[1]d)`, e.Account, e.Number)).Scan(&fault, &previous)
	if err != nil {
		return err
	}

	switch fault {
	case "rejected":
		return service.Permanent(errors.New("the entry is rejected"))
	case "frozen":
		return service.RetryAfter(errors.New("the account is frozen"), 5*time.Second)
	case "postponed":
		return service.RetryAfter(errors.New("the entry is postponed"), time.Hour)
	}

	metadata := service.Metadata(ctx)
	headers, _ := typedHeaders.Load(fmt.Sprint(e.Account, "-", e.Number))
	arrival := fmt.Sprint(metadata["amqp-exchange"], " ", metadata["amqp-routing-key"], " ", metadata["amqp-correlation-id"], headers)
	_, err = db.ExecContext(ctx, fmt.Sprintf("INSERT INTO entries VALUES (%d, %d, %d, '%s', '%s')",
		e.Account, e.Number, previous, *build, arrival))

	return err
}
