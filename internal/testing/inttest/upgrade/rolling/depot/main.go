// Depot is the program that the test of StoredRetries builds against a release and against the checkout. It records how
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
	"reflect"
	"strings"
	"sync"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	build     = flag.String("build", "", "name with which this instance signs its work")
	driver    = flag.String("driver", "", "pgx or mysql")
	dsn       = flag.String("dsn", "", "data source name")
	brokerURL = flag.String("broker", "", "URL of RabbitMQ")
	stored    = flag.Bool("stored", false, "set StoredRetries")
	lane      = flag.String("lane", "", "set Options.Lane")
)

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

	config := service.Config{Name: "depot", Concurrency: 4, Migrate: true, Keep: 30 * service.Day}
	config.Router.Stack.InPlace = time.Millisecond
	options := service.Options{KeyFunc: inbox.KeyFunc("id", keyOf), MaxAttempts: 1000}
	if *stored {
		if option := reflect.ValueOf(&config).Elem().FieldByName("StoredRetries"); option.IsValid() { // only b0b24ad7 has it
			option.SetBool(true)
		}
		options.Lane = *lane
	}

	app, err := service.Open(ctx, db, *brokerURL, config)
	if err != nil {
		return err
	}
	defer app.Close()

	handler := func(ctx context.Context, e entry) error { return book(ctx, app.DB(), e) }
	service.Handle(app, service.Topic[entry]{Name: "entries"}, handler, options)
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("ready")

	context.AfterFunc(ctx, func() { _ = app.Stop(context.Background()) }) // Wait returns the error
	return app.Wait()
}

func keyOf(m inbox.Message) (string, error) {
	var described strings.Builder
	for _, name := range []string{"number", "digest", "tags"} {
		value, _ := m.Header(name)
		fmt.Fprintf(&described, " %T=%[1]v", value)
	}
	typedHeaders.Store(m.MessageID(), described.String())

	return m.MessageID(), nil
}

// book records an entry with the highest number that its account had. A frozen entry is retried every 5 s.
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
	}

	metadata := service.Metadata(ctx)
	headers, _ := typedHeaders.Load(fmt.Sprint(e.Account, "-", e.Number))
	arrival := fmt.Sprint(metadata["amqp-exchange"], " ", metadata["amqp-routing-key"], " ", metadata["amqp-correlation-id"], headers)
	_, err = db.ExecContext(ctx, fmt.Sprintf("INSERT INTO entries VALUES (%d, %d, %d, '%s', '%s')",
		e.Account, e.Number, previous, *build, arrival))

	return err
}
