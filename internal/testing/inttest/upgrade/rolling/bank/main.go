// Bank is the program that the test of shared lanes builds against a release and against the checkout. Its handler reads
// and then writes without a lock, so only the lanes keep its books right.
//
// A line on standard input makes it kill itself within a stored lane, and the end of standard input stops it gracefully.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	_ "github.com/sekali-mq/sekali/router/artemis"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	build     = flag.String("build", "", "name with which this instance signs its work")
	driver    = flag.String("driver", "", "pgx or mysql")
	dsn       = flag.String("dsn", "", "data source name")
	brokerURL = flag.String("broker", "", "URL of Kafka or Artemis")
	topic     = flag.String("topic", "", "topic of the entries")
	migrate   = flag.Bool("migrate", false, "set Migrate")
	hold      = flag.Bool("hold", false, "let lanes wait behind their dead letters")
	redrive   = flag.Bool("redrive", false, "redrive all dead letters and exit")
)

// rowsUntilKill counts down with each stored row that runs. The process kills itself when it reaches 0.
var rowsUntilKill atomic.Int64

type entry struct {
	Account int `json:"account"`
	Number  int `json:"number"`
}

func main() {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			rowsUntilKill.Store(25)
		}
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

	app, err := service.Open(ctx, db, *brokerURL, service.Config{
		Name: "bank", Concurrency: 4, Migrate: *migrate,
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Millisecond, MaxAttempts: 10_000}},
	})
	if err != nil {
		return err
	}
	defer app.Close()
	if *redrive {
		return redriveAll(ctx, pool, app.Letters())
	}

	handler := func(ctx context.Context, e entry) error { return book(ctx, app.DB(), e) }
	service.Handle(app, service.Topic[entry]{Name: *topic}, handler, service.Options{PassDeadLetters: !*hold})
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("ready")

	context.AfterFunc(ctx, func() { _ = app.Stop(context.Background()) }) // Wait returns the error
	return app.Wait()
}

// book records an entry with the highest number that its account had, and whether its message is in the table of lanes.
func book(ctx context.Context, db *sql.DB, e entry) error {
	var fault string
	var previous, stored int
	err := db.QueryRowContext(ctx, fmt.Sprintf(`SELECT
		(SELECT coalesce(max(kind), '') FROM faults WHERE account = %[1]d AND %[2]d BETWEEN lowest AND highest),
		(SELECT coalesce(max(number), 0) FROM entries WHERE account = %[1]d),
		(SELECT count(*) FROM sekali_queued WHERE event_id = '%[1]d-%[2]d' AND lane <> '')`,
		e.Account, e.Number)).Scan(&fault, &previous, &stored)
	if err != nil {
		return err
	}

	switch fault {
	case "rejected":
		return service.Permanent(errors.New("the entry is rejected"))
	case "frozen", "not for " + *build:
		return errors.New("the account is " + fault)
	}

	_, err = db.ExecContext(ctx, fmt.Sprintf("INSERT INTO entries VALUES (%d, %d, %d, '%s', %t)",
		e.Account, e.Number, previous, *build, stored > 0))
	if stored > 0 && rowsUntilKill.Add(-1) == 0 {
		self, _ := os.FindProcess(os.Getpid())
		self.Kill()
		select {}
	}
	return err
}

// redriveAll writes the letters to their queue in the table. Unlike the CLI, it needs no running instance.
func redriveAll(ctx context.Context, pool *sql.DB, letters *dlq.Letters) error {
	scheme, _, _ := strings.Cut(*brokerURL, ":")
	transport, err := broker.Registered(scheme)(*brokerURL, broker.URLConfig{Service: "bank"})
	if err != nil {
		return err
	}
	b, err := sqlqueue.Open(ctx, pool, transport, sqlqueue.Config{AllowLossOnCrash: true})
	if err != nil {
		return err
	}
	defer b.Close()

	_, err = letters.Redrive(ctx, b.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	return err
}
