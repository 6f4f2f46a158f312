//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// instance configures one process of the service.
type instance struct {
	Driver   string // "pgxpool", or a driver of database/sql: "postgres", "pgx", "mysql"
	Database string
	Broker   string
	Variant  string // a key of variants, if any
	Argument string // for the variant
	Extra    string // a statement that the handler of orders also runs, such as an update of a contended row

	Courier  string // set by start
	Redrives bool   // set by start, for the last instance
}

// variants change the default settings. Add to it in an init function.
var variants = map[string]func(c *service.Config, argument string){}

type order struct {
	ID int `json:"id"`
}

// rejected orders become dead letters, and pass when they are redriven.
func (o order) rejected() bool { return o.ID%5 == 0 }

var (
	paid   = service.Topic[order]{Name: "orders.paid"}
	book   = service.Topic[order]{Name: "courier.book"}
	booked = service.Topic[order]{Name: "courier.booked"}
)

const asInstance process.Role[instance] = "instance"

func TestMain(m *testing.M) {
	asInstance.Serve(serve)
	asLaneInstance.Serve(serveLanes)
	m.Run()
}

// serve is a program on package service. It prints one line for each event, see world.observe.
func serve(ctx context.Context, in instance) error {
	db, pool, err := in.open(ctx)
	if err != nil {
		return err
	}

	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	config.Hooks.Done, config.Outbox.Hooks.Publish = printHandled, printRelayed
	if in.Variant != "" {
		variants[in.Variant](&config, in.Argument)
	}
	app, err := service.Open(ctx, db, in.Broker, config)
	if err != nil {
		return err
	}
	defer app.Close()

	exec := func(ctx context.Context, statement string) (err error) {
		switch {
		case statement == "":
		case pool != nil:
			_, err = pool.Exec(ctx, statement)
		default:
			_, err = app.DB().ExecContext(ctx, statement)
		}
		return err
	}

	service.Handle(app, paid, func(ctx context.Context, o order) error {
		if err := exec(ctx, in.Extra); err != nil {
			return err
		}
		if o.rejected() && service.Metadata(ctx)["sekali-redrive"] == "" {
			return inbox.Permanent(errors.New("rejected until redriven"))
		}
		if err := exec(ctx, fmt.Sprintf(insertEffect, "paid", o.ID)); err != nil {
			return err
		}
		return book.Publish(ctx, app, o)
	}, service.Options{Key: "json:/id"})

	courier := calls.Config{Remembers: service.Day, Timeout: 5 * time.Second}
	service.HandleCall(app, book, booked, in.bookLabel, courier, service.Options{})

	service.Handle(app, booked, func(ctx context.Context, o order) error {
		return exec(ctx, fmt.Sprintf(insertEffect, "shipped", o.ID))
	}, service.Options{})

	go printReadiness(app)
	if in.Redrives {
		go func() { log.Fatal(in.redrive(ctx, app.Letters(), config.Router.Connection)) }()
	}

	return app.Run(ctx)
}

func (in instance) open(ctx context.Context) (_ inbox.Database, _ *pgxinbox.Pool, err error) {
	if in.Driver == "pgxpool" {
		pool, err := pgxpool.New(ctx, in.Database)
		if err != nil {
			return inbox.Database{}, nil, err
		}
		return pgxinbox.Database(pool, pgxinbox.Config{}), pgxinbox.DB(pool, inbox.DBConfig{Strict: true}), nil
	}

	if in.Driver == "mysql" {
		if in.Database, err = mysqlinbox.DSN(in.Database, mysqlinbox.Config{}); err != nil {
			return inbox.Database{}, nil, err
		}
	}
	db, err := sql.Open(in.Driver, in.Database)
	if err != nil {
		return inbox.Database{}, nil, err
	}
	db.SetMaxOpenConns(32)
	db.SetMaxIdleConns(32)

	if in.Driver == "mysql" {
		return mysqlinbox.Database(db, mysqlinbox.Config{}), nil, nil
	}
	return pginbox.Database(db, pginbox.Config{}), nil, nil
}

func (in instance) bookLabel(ctx context.Context, o order) (order, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, fmt.Sprint(in.Courier, "?id=", o.ID), http.NoBody)
	if err != nil {
		return o, err
	}
	res, err := (&http.Client{Transport: calls.Transport{}}).Do(req)
	if err != nil {
		return o, err
	}

	return o, res.Body.Close()
}

// redrive starts one run after the other, and resumes those that fail.
func (in instance) redrive(ctx context.Context, letters *dlq.Letters, c rabbit.ConnectionConfig) error {
	conn, err := rabbit.NewConnection(in.Broker, c)
	if err != nil {
		return err
	}
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		return err
	}

	for pause(ctx, 500*time.Millisecond) {
		runs, err := letters.Runs(ctx, 1)
		switch {
		case err != nil:
		case len(runs) > 0 && (runs[0].State == dlq.Running || runs[0].State == dlq.Paused):
			_, err = letters.Resume(ctx, publisher.ToQueues(), runs[0].ID, dlq.ResumeConfig{})
		default:
			// Other dead letters stay, and count as lost: a failover must not cause any.
			rejected := dlq.Filter{Error: "rejected until redriven"}
			_, err = letters.Redrive(ctx, publisher.ToQueues(), dlq.RedriveConfig{Filter: rejected, Rate: 5})
		}
		if err != nil {
			log.Print("redrive: ", err)
		}
	}

	return ctx.Err()
}

func printHandled(_ context.Context, e inbox.Event) {
	if e.Err == nil {
		fmt.Println("handled", e.Claim.Consumer)
	}
}

func printRelayed(topics []string, _ []*message.Message) func([]error) {
	return func(errs []error) {
		for i, err := range errs {
			if err == nil {
				fmt.Println("relayed", topics[i])
			}
		}
	}
}

func printReadiness(app *service.App) {
	for range time.Tick(250 * time.Millisecond) {
		if err := app.Ready(); err != nil {
			fmt.Printf("unready %q\n", err)
		} else {
			fmt.Println("ready")
		}
	}
}

// pause paces a loop, and reports whether it should continue.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
