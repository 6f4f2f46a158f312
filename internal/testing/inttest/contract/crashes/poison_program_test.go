package crashes

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	_ "github.com/sekali-mq/sekali/router/artemis"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const crashStatus = 66

// scenario is the configuration of the service.
type scenario struct {
	Database, Broker, Recipe, Topic string
	PubSub                          string // the address of a Watermill application
	DropIn                          bool   // it subscribes with sekaliamqp
	Driver                          string // "mysql", or a driver of PostgreSQL

	Handler    string // the kind; empty for an ordinary one
	Messages   int
	Poison     []int
	Neighbors  int // slow messages on a second queue
	RecordKeys int
	Instances  int
	Publish    bool

	// These are for RabbitMQ.
	Quorum bool // otherwise the queue is a classic one
	Lane   string
}

type event struct {
	Group string `json:"group"`
	N     int    `json:"n"`
}

// recipes open the brokers that have no URL.
var recipes = map[string]func(address, service string) (broker.Broker, error){}

// runWatermill is set under the tag long.
var runWatermill func(context.Context, inbox.Database, service.Config, scenario) error

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s scenario) configure() (inbox.Database, service.Config) {
	db, err := sql.Open(s.Driver, s.Database)
	check(err)
	db.SetMaxOpenConns(6)
	db.SetMaxIdleConns(6)

	database := pginbox.Database(db, pginbox.Config{})
	if s.Driver == "mysql" {
		database = mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	c := service.Config{Name: "stock", Migrate: true, Keep: service.Day}
	c.Router.Stack.Delays = []time.Duration{time.Second}
	if strings.HasPrefix(s.Broker, "amqp:") {
		c.Router.Topology = &rabbit.Topology{QueueType: "classic"}
	}
	if s.Quorum {
		c.Router.Topology.QueueType = "quorum"
	}
	c.Router.Stack.InPlace = time.Millisecond // a call is retried from the database, as with a realistic Timeout
	if s.Handler == "keyless" {
		c.Router.Stack.Key, err = inbox.ParseKey("header:absent")
		check(err)
		c.Router.Stack.ProcessUnclaimed = true
	}

	return database, c
}

func (s scenario) open(database inbox.Database, c service.Config) (*service.App, error) {
	if s.Recipe == "" {
		return service.Open(context.Background(), database, s.Broker, c)
	}
	b, err := recipes[s.Recipe](s.Broker, c.Name)
	check(err)
	return service.OpenOn(context.Background(), database, b, c)
}

func servePoisoned(ctx context.Context, s scenario) error {
	database, c := s.configure()
	if s.PubSub != "" {
		return runWatermill(ctx, database, c, s)
	}

	app, err := s.open(database, c)
	check(err)
	defer app.Close()

	first, second := service.Topic[event]{Name: s.Topic}, service.Topic[event]{Name: s.Topic + "-second"}
	if s.RecordKeys > 0 {
		first.RecordKey = func(e event) string { return strconv.Itoa(e.N % s.RecordKeys) }
	}
	s.addHandlers(app, first, second)
	if !s.Publish {
		return app.Run(ctx)
	}

	return s.publish(app, first, second)
}

func (s scenario) publish(app *service.App, first, second service.Topic[event]) error {
	return app.InTx(context.Background(), func(ctx context.Context) (err error) {
		for n := range s.Neighbors {
			err = errors.Join(err, second.Publish(ctx, app, event{N: -n}))
		}
		for n := s.Messages; n > 0; n-- { // an ordered consumer must hold them
			err = errors.Join(err, first.Publish(ctx, app, event{"all", n}))
		}
		return err
	})
}

// crash ends the process at a poisonous event.
func (s scenario) crash(ctx context.Context, e event) {
	if slices.Contains(s.Poison, e.N) {
		d, _ := broker.DeliveryOf(ctx)
		log.Printf("crash at %d, redelivered: %t", e.N, d.Redelivered)
		os.Exit(crashStatus)
	}
}

func (s scenario) record(ctx context.Context, app *service.App, e event) error {
	s.crash(ctx, e)
	_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ("+strconv.Itoa(e.N)+")")

	return err
}

func (s scenario) addHandlers(app *service.App, first, second service.Topic[event]) {
	record := func(ctx context.Context, e event) error { return s.record(ctx, app, e) }

	service.Handle(app, second, func(ctx context.Context, e event) error {
		time.Sleep(300 * time.Millisecond) // so that it is running at a crash
		return record(ctx, e)
	}, service.Options{})

	switch s.Handler {
	case "batch":
		service.HandleBatch(app, first, func(ctx context.Context, events []event) (err error) {
			for _, e := range events {
				err = errors.Join(err, record(ctx, e))
			}
			return err
		}, service.Options{})
	case "call":
		service.HandleCall(app, first, second, func(ctx context.Context, e event) (event, error) {
			s.crash(ctx, e)
			return e, nil
		}, calls.Config{MayRepeat: true, Timeout: 2 * time.Second}, service.Options{})
	case "ordered":
		service.Handle(app, first, record, service.Options{Order: &order.Config{Group: "json:/group", Number: "json:/n"}})
	case "retry":
		service.Handle(app, first, func(ctx context.Context, e event) error {
			if inbox.Attempt(ctx) == 1 {
				return errors.New("not yet")
			}
			return record(ctx, e)
		}, service.Options{})
	default:
		service.Handle(app, first, record, service.Options{Lane: s.Lane, PassDeadLetters: true}) // or lanes wait behind the poison
	}
}
