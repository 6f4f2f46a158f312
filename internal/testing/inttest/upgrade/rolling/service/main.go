// Service is the program that the rolling upgrade test builds against the previous release and against the checkout.
// It must use only their common API.
//
// It reports to the test on standard output. A line on standard input names a point at which it kills itself, and
// the end of standard input stops it gracefully.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

var (
	build    = flag.String("build", "", "name with which this instance signs its work")
	driver   = flag.String("driver", "", "postgres, pgx, mysql or sqlite")
	dsn      = flag.String("dsn", "", "data source name")
	broker   = flag.String("broker", "", "AMQP URL")
	provider = flag.String("provider", "", "URL of the payment provider")
	fixes    = flag.Int("fixes", 0, "orders that need a later fix than this fail")
	migrate  = flag.Bool("migrate", false, "call Migrate at the start")
	keep     = flag.Bool("keep", false, "set KeepSent")
	requests = flag.String("requests", "", "idempotency keys of HTTP requests to serve when it is ready")
	redrive  = flag.Bool("redrive", false, "redrive all dead letters and exit")
)

const (
	retryDelay  = time.Second
	connections = 8
)

var callConfig = calls.Config{Timeout: 2 * time.Second, Remembers: 24 * time.Hour}

type shop struct {
	outbox  *outbox.Outbox
	letters *dlq.Letters
	serve   func(ctx context.Context) error
}

var crashPoints sync.Map

func crashIfAsked(point string) {
	if _, asked := crashPoints.Load(point); asked {
		self, _ := os.FindProcess(os.Getpid())
		self.Kill()
		select {}
	}
}

func main() {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			crashPoints.Store(lines.Text(), true)
		}
	}()

	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	s, err := openService(ctx)
	if err != nil {
		return err
	}
	if *redrive {
		return s.redrive(ctx)
	}
	return s.serve(ctx)
}

// redrive resolves the letters that earlier runs of either build have sent, and sends those that wait.
func (s *shop) redrive(ctx context.Context) error {
	conn, err := rabbit.NewConnection(*broker, rabbit.ConnectionConfig{})
	if err != nil {
		return err
	}
	defer conn.Close()

	runs, err := s.letters.Runs(ctx, 0)
	if err != nil {
		return err
	}
	for _, earlier := range runs {
		if _, err := s.letters.Fates(ctx, earlier.ID); err != nil {
			return err
		}
	}

	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		return err
	}
	_, err = s.letters.Redrive(ctx, pub.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	return err
}

func routerConfig() router.Config {
	return router.Config{
		Stack:           middleware.StackConfig{MaxAttempts: 10_000, InPlace: time.Millisecond, Delays: []time.Duration{retryDelay}},
		Concurrency:     3,
		CallConcurrency: 16,
	}
}

func outboxConfig() outbox.Config {
	c := outbox.Config{Hooks: outbox.Hooks{Publish: relayed}}
	if *keep {
		c.KeepSent = time.Hour
	}
	return c
}

func openSQL() (*sql.DB, error) {
	db, err := sql.Open(*driver, *dsn)
	if err == nil {
		db.SetMaxOpenConns(connections)
		db.SetMaxIdleConns(connections)
	}
	return db, err
}

func done(_ context.Context, e inbox.Event) {
	if e.Outcome == inbox.Processed {
		crashIfAsked("before the ack")
	}
	if e.Outcome == inbox.Duplicate {
		fmt.Println("skipped", e.Claim.Key)
	}
}

func relayed(_ []string, msgs []*message.Message) func([]error) {
	for _, msg := range msgs {
		msg.Metadata.Set("relay", *build)
	}
	return func([]error) { crashIfAsked("after the relay's publish") }
}
