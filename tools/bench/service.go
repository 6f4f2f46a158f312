package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/prometheus/client_golang/prometheus"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

// app is the README's program: a typed handler with the key json:/id, and one UPDATE through the joining pool. Its fields are what
// differs from that.
type app struct {
	event    bool // the handler publishes one
	records  bool // it has a second statement
	queues   bool // it writes with pgxinbox.Queue
	observed bool // with metrics for Prometheus, and spans that are exported to nowhere
	batches  bool
	names    bool // a batch handler names the messages that fail
	ordered  bool
	lanes    bool // one for each customer
	held     int  // messages of another group wait behind a gap

	adjust func(*service.Config) // may be nil
	// openService replaces service.Open. It may be nil.
	openService func(inbox.Database, service.Config) (*service.App, error)

	waits     time.Duration      // in the handler, after its write
	isolation sql.IsolationLevel // of a store on database/sql
}

// repository runs a statement.
type repository func(ctx context.Context, query string, args ...any) error

func (a app) run(ctx context.Context, w work) error {
	svc, write, closeAll, err := a.open(ctx, w)
	if err != nil {
		return err
	}
	defer closeAll()

	orders, options := service.Topic[event]{Name: w.Queue}, service.Options{Key: "json:/id"}
	if a.queues {
		write = pgxinbox.Queue
	}
	if a.ordered {
		options.Order = &ordering.Config{}
	}
	if a.lanes {
		if !setField(&options, "Lane", "json:/customer") {
			return errors.New("this release has no Options.Lane: leave the row out with -only")
		}
	}
	if a.held > 0 {
		if err := holdBehindGap(ctx, w, a.held); err != nil {
			return err
		}
	}

	if a.batches {
		service.HandleBatch(svc, orders, func(ctx context.Context, all []event) error {
			return applyAll(ctx, write, all, w.fails, a.names)
		}, options)
		return svc.Run(ctx)
	}

	statement, second := w.store.text(update), w.store.text(record)
	results := service.Topic[result]{Name: returned(w.Queue)}
	service.Handle(svc, orders, func(ctx context.Context, e event) error {
		err := write(ctx, statement, e.N)
		if err == nil && a.records {
			err = write(ctx, second, e.N)
		}
		if time.Sleep(a.waits); err != nil || !a.event {
			return err
		}
		return results.Publish(ctx, svc, e.result())
	}, options)
	return svc.Run(ctx)
}

// open returns the service, and a repository on its joining pool.
func (a app) open(ctx context.Context, w work) (svc *service.App, write repository, closeAll func(), err error) {
	config := service.Config{Name: "bench", Migrate: true, Hooks: w.hooks(), Logger: errorsOnly}
	if !setField(&config, "Concurrency", w.concurrency()) {
		config.Router.Concurrency = w.concurrency()
	}
	config.Router.Prefetch = w.steadyPrefetch()
	if a.event {
		config.Outbox.Hooks.Publish = func([]string, []*message.Message) func([]error) { return w.countConfirms }
	}
	if a.adjust != nil {
		a.adjust(&config)
	}
	if w.fails > 0 {
		config.Logger = silent
	}
	if a.observed {
		if config, err = observe(config); err != nil {
			return nil, nil, nil, err
		}
	}

	var database inbox.Database
	var closePool func()
	if w.store.name == onPgx {
		pool, err := openPgx(ctx, w.Database, workers+spare)
		if err != nil {
			return nil, nil, nil, err
		}
		joining := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
		database, closePool = pgxinbox.Database(pool, pgxinbox.Config{}), pool.Close
		write = func(ctx context.Context, query string, args ...any) error {
			_, err := joining.Exec(ctx, query, args...)
			return err
		}
	} else {
		db, err := w.openSQL()
		if err != nil {
			return nil, nil, nil, err
		}
		database, closePool = pginbox.Database(db, pginbox.Config{Isolation: a.isolation}), func() { _ = db.Close() }
		if w.store.name == onMariaDB {
			database = mysqlinbox.Database(db, mysqlinbox.Config{Isolation: a.isolation})
		}
		write = func(ctx context.Context, query string, args ...any) error {
			_, err := svc.DB().ExecContext(ctx, query, args...)
			return err
		}
	}

	if a.openService != nil {
		svc, err = a.openService(database, config)
	} else {
		svc, err = service.Open(ctx, database, w.Broker, config)
	}
	if err != nil {
		closePool()
		return nil, nil, nil, err
	}
	return svc, write, func() { _ = svc.Close(); closePool() }, nil
}

// setField sets a field, and reports whether it exists: -against also builds this program with releases that lack it.
func setField(pointer any, name string, value any) bool {
	field := reflect.ValueOf(pointer).Elem().FieldByName(name)
	if field.IsValid() {
		field.Set(reflect.ValueOf(value))
	}

	return field.IsValid()
}

// spare connections are for the relay, the heartbeat and the collector of dead letters.
const spare = 4

// openSQL opens a pool that keeps all its connections between turns.
func (w work) openSQL() (*sql.DB, error) {
	db, err := w.store.open(w.Database)
	if err == nil {
		db.SetMaxIdleConns(workers + spare)
	}
	return db, err
}

// hooks count the messages that are done.
func (w work) hooks() inbox.Hooks {
	return inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) {
			if e.Outcome == inbox.Processed {
				w.settle()
			}
		},
		DeadLetter: func(context.Context, inbox.Event) { w.settle() },
	}
}

// countConfirms counts the events of a page that the broker has taken.
func (w work) countConfirms(results []error) {
	confirmed := 0
	for _, err := range results {
		if err == nil {
			confirmed++
		}
	}
	w.gate.noteRelayed(confirmed)
}

func observe(c service.Config) (service.Config, error) {
	metrics := sekaliprom.New()
	c.Hooks = c.Hooks.And(metrics.Hooks())
	spans := sdktrace.NewTracerProvider(sdktrace.WithBatcher(tracetest.NewNoopExporter()))
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: spans})
	if err := errors.Join(err, prometheus.NewRegistry().Register(metrics)); err != nil {
		return c, err
	}
	return otelservice.Instrument(telemetry, c), nil
}

// holdBehindGap stores so many messages of one group, which waits for number 1.
func holdBehindGap(ctx context.Context, w work, held int) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()

	_, err = db.ExecContext(ctx, `INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at)
		SELECT $1, 'stuck', n + 1, '', n::text, repeat('x', 1000)::bytea, now() FROM generate_series(1, $2::int) n`, w.Queue, held)
	if err != nil {
		return fmt.Errorf("hold messages: %w", err)
	}
	return nil
}
