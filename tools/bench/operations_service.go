package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	countEffects = "SELECT sum(n) FROM effects"
	countStored  = "SELECT count(*) FROM sekali_queued"
)

// instance is the README's program on a site.
type instance struct {
	*service.App

	stop func()
}

// open returns an instance without handlers. adjust may be nil.
func (s *site) open(ctx context.Context, name string, adjust func(*service.Config)) instance {
	db, err := s.work.openSQL()
	s.t.must(err)
	config := service.Config{Name: name, Concurrency: s.work.concurrency(), Migrate: true, Logger: silent}
	if adjust != nil {
		adjust(&config)
	}
	svc, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.work.Broker, config)
	s.t.must(err)

	stop := sync.OnceFunc(func() {
		_ = svc.Stop(context.WithoutCancel(ctx)) // an instance that was not started has nothing to stop
		_ = svc.Close()
		_ = db.Close()
	})
	s.t.Cleanup(stop)

	return instance{svc, stop}
}

// apply is the healthy handler.
func (i instance) apply(ctx context.Context, e event) error {
	_, err := i.DB().ExecContext(ctx, update, e.N)
	return err
}

// handleHeld starts the instance. Its handler waits until release is called, so that the start is not measured.
func (s *site) handleHeld(
	ctx context.Context, i instance, queue string, options service.Options, handle func(context.Context, event) error,
) (release func()) {
	held, release := context.WithCancel(ctx)
	s.t.Cleanup(release)
	service.Handle(i.App, service.Topic[event]{Name: queue}, func(ctx context.Context, e event) error {
		<-held.Done()
		return handle(ctx, e)
	}, options)
	s.t.must(i.Start(ctx))

	return release
}

// consumeByHand runs a consumer without Sekali until it has acknowledged so many messages.
func (s *site) consumeByHand(ctx context.Context, messages int, run func(context.Context, work) error) (e expense) {
	w := s.work
	w.Queue = plainQueue
	w.meter = newMeter(0, messages)

	e = s.measure(func() {
		w.start()
		measure(ctx, s.t, system{name: plainQueue + " by hand", run: run}, w)
	})
	e.elapsed = w.elapsed // without its shutdown

	return e
}

// burstCustomers take turns in a burst.
const burstCustomers = 10

// failMost fails for good, except for one customer. 20 dead letters in a row would open the circuit breaker.
func failMost(_ context.Context, e event) error {
	if e.Customer == "c-0" {
		return nil
	}
	return errBad
}

// burst waits until each message has a claim, or is in the table of dead letters.
func (s *site) burst(ctx context.Context) {
	s.t.must(publish(ctx, s.rabbit, s.work.Queue, orders(s.size, 0, burstCustomers)...))
	i := s.open(ctx, "orders", nil)
	release := s.handleHeld(ctx, i, s.work.Queue, service.Options{Key: "json:/id"}, failMost)
	own := s.measure(func() {
		release()
		s.await(ctx, "SELECT count(*) + ("+countLetters+") FROM processed_messages", s.size)
	})
	i.stop()

	s.t.must(publish(ctx, s.rabbit, plainQueue, orders(s.size, 0, burstCustomers)...))
	plain := s.consumeByHand(ctx, s.size, failByHand)
	s.compare(operation{"a burst of dead letters, for each message", "a claim, its rollback and an INSERT"}, s.size, own, plain)
}

// failByHand rolls the claim of a failed message back, and stores the message as a letter.
func failByHand(ctx context.Context, w work) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer db.Close() // and its statements

	claim, prepared, err := w.prepareByHand(ctx, db, insertPlainLetter)
	if err != nil {
		return err
	}

	unending := context.WithoutCancel(ctx) // a shutdown lets a message finish
	return consume(ctx, w, w.concurrency(), func(d amqp.Delivery) error {
		e, err := decode(d.Body)
		if err != nil {
			return err
		}
		err = withPreparedClaim(unending, db, claim, e.ID, func(*sql.Tx) error { return failMost(ctx, e) })
		if errors.Is(err, errBad) {
			_, err = prepared[0].ExecContext(unending, e.ID, d.Body)
		}

		return err
	})
}

// storedRetries compares a backlog of due retries with the same backlog in the broker. Each message has its own lane.
func (s *site) storedRetries(ctx context.Context) {
	const queue = "retries"
	options := service.Options{Key: "json:/id", Lane: "json:/customer"}
	s.t.must(publish(ctx, s.rabbit, queue, orders(s.size, 0, s.size)...))

	var outage atomic.Bool
	i := s.open(ctx, queue, nil)
	defer i.stop()
	release := s.handleHeld(ctx, i, queue, options, func(ctx context.Context, e event) error {
		if outage.Load() {
			return service.RetryAfter(errors.New("an outage"), time.Hour)
		}
		return i.apply(ctx, e)
	})
	live := s.measure(func() {
		release()
		s.await(ctx, countEffects, s.size)
	})
	s.checkEffects(ctx, s.size)

	outage.Store(true)
	s.t.must(publish(ctx, s.rabbit, queue, orders(s.size, 0, s.size)...))
	s.await(ctx, countStored, s.size)
	s.database.exec(ctx, s.t, "ANALYZE sekali_queued")
	outage.Store(false)
	s.database.exec(ctx, s.t, "UPDATE sekali_queued SET due_at = created_at WHERE behind = 0")

	var before int // the clock starts at the first effect, because an idle service finds changed due times only by polling
	wait(ctx, time.Minute, func() bool {
		before = s.count(ctx, countEffects)
		return before > 0
	})
	stored := s.measure(func() { s.await(ctx, countEffects, s.size) })
	rest := max(1, s.size-before)
	stored.elapsed = stored.elapsed * time.Duration(s.size) / time.Duration(rest)
	stored.trips = stored.trips * s.size / rest

	s.checkEffects(ctx, s.size)
	s.compare(operation{"draining stored retries, for each", "the same service on new messages"}, s.size, stored, live)
}

// restart measures the second start of a service, until it has committed a waiting message.
func (s *site) restart(ctx context.Context, name string, handlers int) {
	queue := func(n int) string { return fmt.Sprintf("restart%d.%d", handlers, n) }
	w := s.work
	run := func() (stop func()) {
		w.meter = newMeter(0, 1)
		i := s.open(ctx, fmt.Sprint("restart", handlers), func(c *service.Config) { c.Hooks = w.hooks() })
		for n := range handlers {
			service.Handle(i.App, service.Topic[event]{Name: queue(n)}, i.apply, service.Options{Key: "json:/id"})
		}
		started := make(chan error, 1)
		go func() { started <- i.Start(ctx) }() // the first message can be done before Start returns

		select {
		case <-w.done:
		case <-time.After(time.Minute):
			s.t.Fatalf("%s: no message was handled in a minute: %v", name, i.Ready())
		}

		return func() {
			s.t.must(<-started)
			i.stop()
		}
	}

	var own expense
	for range 2 {
		var stop func()
		s.t.must(publish(ctx, s.rabbit, queue(0), orders(1, 0, 0)...))
		own = s.measure(func() { stop = run() })
		stop()
		s.checkEffects(ctx, 1)
	}

	s.t.must(publish(ctx, s.rabbit, plainQueue, orders(1, 0, 0)...))
	plain := s.consumeByHand(ctx, 1, byHandSQL(update))
	s.checkEffects(ctx, 1)
	s.compare(operation{name, "one hand-written consumer"}, 1, own, plain)
}

// inTx commits an UPDATE and an event outside a handler, one transaction at a time. No relay runs.
func (s *site) inTx(ctx context.Context) {
	i := s.open(ctx, "endpoint", nil)
	defer i.stop()
	results := service.Topic[result]{Name: returned(s.work.Queue)}
	own := s.measure(func() {
		for n := range s.size {
			s.t.must(i.InTx(ctx, func(ctx context.Context) error {
				if err := i.apply(ctx, event{N: n}); err != nil {
					return err
				}
				return results.Publish(ctx, i.App, result{Order: uuid.NewString()})
			}))
		}
	})
	s.checkEffects(ctx, s.size)

	plain := s.measure(func() { s.withPool(func(db *sql.DB) { s.inTxByHand(ctx, db, results.Name) }) })
	s.checkEffects(ctx, s.size)
	s.compare(operation{"`InTx` with an UPDATE and an event", "a transaction of two prepared statements"}, s.size, own, plain)
}

func (s *site) inTxByHand(ctx context.Context, db *sql.DB, topic string) {
	_, prepared, err := s.work.prepareByHand(ctx, db, update, insertEvent)
	s.t.must(err)

	for n := range s.size {
		payload, err := json.Marshal(result{Order: uuid.NewString()})
		s.t.must(err)

		tx, err := db.BeginTx(ctx, nil)
		s.t.must(err)
		_, err = tx.StmtContext(ctx, prepared[0]).ExecContext(ctx, n)
		s.t.must(err)
		_, err = tx.StmtContext(ctx, prepared[1]).ExecContext(ctx, topic, uuid.NewString(), payload)
		s.t.must(err)
		s.t.must(tx.Commit())
	}
}
