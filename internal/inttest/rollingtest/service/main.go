// Service is the program that the rolling upgrade test builds twice. It must use only the released API.
//
// It reports to the test on standard output. A line on standard input names a point at which it kills itself, and
// the end of standard input stops it gracefully.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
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
	redrive  = flag.Bool("redrive", false, "redrive all dead letters and exit")
)

const retryDelay = time.Second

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
	s, err := open(ctx)
	if err != nil {
		return err
	}
	conn, err := rabbit.NewConnection(*broker, rabbit.ConnectionConfig{})
	if err != nil {
		return err
	}
	defer conn.Close()

	if *redrive {
		return s.redrive(ctx, conn)
	}
	return s.serve(ctx, conn)
}

// redrive resolves the letters that earlier runs of either build have sent, and sends those that wait.
func (s *shop) redrive(ctx context.Context, conn *rabbit.Connection) error {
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

func (s *shop) serve(ctx context.Context, conn *rabbit.Connection) error {
	svc, err := router.New(*broker, s.inbox, router.Config{
		Topology:        &rabbit.Topology{RetrySteps: []time.Duration{retryDelay}},
		Stack:           middleware.StackConfig{MaxAttempts: 10_000, InPlace: time.Millisecond},
		Outbox:          s.outbox,
		Calls:           s.ledger,
		Concurrency:     3,
		CallConcurrency: 16,
	})
	if err != nil {
		return err
	}

	err = errors.Join(
		svc.Handle("orders", s.order),
		svc.Handle("events", event),
		svc.HandleCall("charges", "events", calls.Config{Timeout: 2 * time.Second, Remembers: 24 * time.Hour}, charge),
	)
	if err != nil {
		return err
	}

	go func() {
		<-svc.Watermill().Running() // the queues exist
		fmt.Println("ready")
		if err := s.collect(ctx, conn); err != nil && ctx.Err() == nil {
			log.Fatal(err)
		}
	}()
	return svc.Run(ctx)
}

func (s *shop) collect(ctx context.Context, conn *rabbit.Connection) error {
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})
	if err != nil {
		return err
	}
	collectors, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}

	for _, queue := range []string{"orders", "events", "charges"} {
		collectors.AddConsumerHandler(queue, rabbit.DeadLetterQueue(queue), sub, s.letters.Collector(dlq.CollectorConfig{}))
	}
	return collectors.Run(ctx)
}
