package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// stage is one service, and what its database has in the end.
type stage struct {
	service, table, queue string

	url       string
	db        *sql.DB
	processes []*fleet.Process
}

// run is the parent of all processes.
type run struct {
	options

	fleet    *fleet.Fleet
	place    *fleet.Place
	stages   []*stage
	batch    map[*fleet.Process]string // the event_id that the relay told last
	requests map[string]string         // the last word about each request to the courier, by the key of its call
	asked    map[string]int            // how many requests each call has had, by its key
	lastCall map[*fleet.Process]string // the key of its last request
	courier  *courier.Courier
	address  string // of the courier
	pub      *rabbit.Publisher
	watch    *watch // nil without -observe
	sold     int    // orders below it were published
	report   report
}

// sell sends orders through all services and counts the effects.
func sell(ctx context.Context, o options) (rep report, err error) {
	r := &run{
		options: o, batch: map[*fleet.Process]string{}, lastCall: map[*fleet.Process]string{},
		requests: map[string]string{}, asked: map[string]int{},
		stages: []*stage{
			{service: "stock", table: "reservations", queue: "orders_stock"},
			{service: "shipping", table: "shipments", queue: "labels_shipping"},
			{service: "mail", table: "mails", queue: "orderShipped_mail"},
		},
	}
	var restart []string
	if o.restartBroker {
		restart = []string{"rabbitmq"}
	}
	if r.fleet, err = fleet.New(ctx, restart...); err != nil {
		return rep, err
	}
	if r.place, err = fleet.NewPlace(ctx, "postgres"); err != nil {
		return rep, err
	}
	defer func() { err = errors.Join(err, r.place.Clear(ctx)) }()
	for _, s := range r.stages {
		defer s.close()
		if err := r.open(ctx, s); err != nil {
			return rep, err
		}
		if o.pgbouncer {
			stop, startErr := r.behindPgBouncer(ctx, s)
			if startErr != nil {
				return rep, startErr
			}
			defer func() { err = errors.Join(err, stop()) }()
		}
	}
	if _, err := r.stages[0].db.ExecContext(ctx, "CREATE TABLE stock AS SELECT $1::int AS n", o.pieces); err != nil {
		return rep, err
	}
	r.courier = courier.New(couriers[o.courier].courier)
	if r.address, err = r.courier.Start(""); err != nil {
		return rep, err
	}
	defer r.courier.Stop()
	if o.observe != "" {
		if r.watch, err = newWatch(ctx, o.observe); err != nil {
			return rep, err
		}
		defer func() { err = errors.Join(err, r.watch.stop()) }()
	}
	r.fleet.Verbose, r.fleet.Bar = o.verbose, o.bar
	r.fleet.Settings = func(p *fleet.Process) any {
		return settings{
			Database: r.stageOf(p).url, Broker: r.place.Broker, Courier: r.address, Promise: o.courier, Observe: r.watch != nil,
			Driver: cmp.Or(o.driver, "postgres"), Body: o.body,
		}
	}
	r.fleet.Line = func(from *fleet.Process, word, more string) error {
		switch word {
		case sending:
			r.batch[from] = more
		case asking:
			r.requests[more], r.lastCall[from] = word, more
			r.asked[more]++
		case answered, broken:
			r.requests[more] = word
		case buried:
			r.report.FirstLetter = cmp.Or(r.report.FirstLetter, more)
		case foreign:
			r.report.ForeignBodies++
		case serving, spanned:
			return r.watch.line(from, word, more)
		}
		return nil
	}
	start := time.Now()
	limited, cancel := context.WithTimeoutCause(ctx, o.timeout, fmt.Errorf("%s are over", o.timeout))
	defer cancel()
	traded := r.trade(limited)
	if err := r.fleet.Close(); err != nil || ctx.Err() != nil {
		return rep, errors.Join(traded, err)
	}
	if traded != nil {
		r.report.Problem = traded.Error() // the counts tell more
	}
	r.report.Orders, r.report.Restarts, r.report.Seconds = o.messages, r.fleet.Restarts, time.Since(start).Seconds()
	return r.report, r.count(ctx)
}

func (r *run) open(ctx context.Context, s *stage) (err error) {
	if s.url, err = r.place.Database(ctx, s.service); err != nil {
		return err
	}
	if s.db, err = sql.Open("postgres", s.url); err != nil {
		return err
	}
	// There is no unique key, so a second effect would be counted, not refused.
	if _, err := s.db.ExecContext(ctx, "CREATE TABLE "+s.table+" (order_id INTEGER NOT NULL)"); err != nil {
		return err
	}
	s.processes = []*fleet.Process{{Role: s.service}, {Role: s.service}}
	return nil
}

func (s *stage) close() {
	if s.db != nil {
		_ = s.db.Close()
	}
}

func (r *run) stageOf(p *fleet.Process) *stage {
	return r.stages[slices.IndexFunc(r.stages, func(s *stage) bool { return s.service == p.Role })]
}

// trade sells the orders in parts, and kills a process while each part is handled.
func (r *run) trade(ctx context.Context) error {
	var all []*fleet.Process
	for _, s := range r.stages {
		all = append(all, s.processes...)
	}
	if err := r.fleet.StartAll(ctx, all...); err != nil {
		return err
	}
	conn, err := rabbit.NewConnection(r.place.Broker, rabbit.ConnectionConfig{ReconnectMax: time.Second, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if r.pub, err = rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: rabbit.PubSub("")}); err != nil {
		return err
	}
	defer func() { _ = r.pub.Close() }()
	for i := range r.kills {
		if err := r.publish(ctx, r.sold, r.messages*(i+1)/(r.kills+1)); err != nil {
			return err
		}
		if r.restartBroker && i == r.kills/2 {
			r.fleet.Restart(ctx, "rabbitmq")
		}
		if err := r.kill(ctx, all, i); err != nil {
			return err
		}
		if r.kills > 3 && (i == r.kills/3 || i == r.kills*2/3) {
			if err := r.restartCourier(); err != nil {
				return err
			}
		}
	}
	if err := r.publish(ctx, r.sold, r.messages); err != nil {
		return err
	}
	left := func() (int, error) { return r.left(ctx) }
	handled := func() bool { n, err := left(); return n == 0 && err == nil }
	if r.watch != nil { // the metrics end with the processes
		err := r.fleet.Until(ctx, "the orders to be handled", func() bool { return r.fleet.Quiet() && handled() })
		if err := errors.Join(err, r.watch.draw(ctx)); err != nil {
			return err
		}
		r.report.Trace = tree(r.watch.spans)
	}
	return r.fleet.Drain(ctx, all, handled, left)
}

// publish sends orders, a third of them twice, until the broker has them.
func (r *run) publish(ctx context.Context, from, end int) error {
	var msgs []*message.Message
	for id := from; id < end; id++ {
		msg := message.NewMessage(watermill.NewUUID(), body(id, r.body))
		msg.Metadata.Set("event_id", fmt.Sprint("order-", id))
		if r.watch != nil && id == r.messages-1 { // after the last kill, which could take spans along
			r.watch.follow(msg)
		}
		if msgs = append(msgs, msg); id%3 == 0 {
			msgs = append(msgs, msg)
		}
	}
	r.sold = max(r.sold, end)
	published := make(chan error, 1)
	go func() {
		for len(msgs) > 0 && ctx.Err() == nil {
			var failed []*message.Message
			for i, err := range r.pub.PublishEach(ctx, "orders", msgs...) {
				if err != nil {
					failed = append(failed, msgs[i])
				}
			}
			msgs = failed
		}
		published <- ctx.Err()
	}()
	return errors.Join(r.fleet.Until(ctx, "the orders to be published", func() bool { return len(published) > 0 }), <-published)
}

// left counts what is in the queues, the outboxes and the tables of retries.
func (r *run) left(ctx context.Context) (n int, err error) {
	const countStored = "SELECT (SELECT count(*) FROM sekali_outbox) + (SELECT count(*) FROM sekali_queued)"
	queues := []string{callQueue}
	for _, s := range r.stages {
		var rows int
		err = errors.Join(err, s.db.QueryRowContext(ctx, countStored).Scan(&rows))
		n += rows
		queues = append(queues, s.queue)
	}
	waiting, waitErr := r.place.Waiting(queues...)
	return n + waiting, errors.Join(err, waitErr)
}

// kill kills a process while it calls the courier, while its relay sends messages, or while it handles some.
func (r *run) kill(ctx context.Context, all []*fleet.Process, i int) error {
	busy := func(p *fleet.Process) bool {
		switch {
		case r.looksPoisoned(p):
			return false
		case r.sold == r.messages:
			return p.AtWork()
		case i%2 == 0:
			return openRequests(p) > 0
		}
		return p.Said[sending] > p.Said[sent]
	}
	victim, err := r.fleet.KillOne(ctx, all, busy, func() error {
		if n, err := r.left(ctx); n > 0 || err != nil {
			return nil //nolint:nilerr // messages wait for a relay, or the broker restarts
		}
		some := r.messages/100 + 1
		return r.publish(ctx, min(r.sold, r.messages-some), min(r.sold+some, r.messages))
	})
	if err != nil {
		return err
	}
	r.report.Kills++
	r.report.OpenCalls += victim.Said[calling] - victim.Said[called]
	if n := openRequests(victim); n > 0 {
		r.report.KillsInCalls++
		r.report.OpenRequests += n
	}
	if victim.Said[sending] == 0 {
		return nil // its relay did not send
	}
	// The process is dead. If the batch that its relay sent last is still in the table, the kill came
	// between the commit and the delete of these rows.
	var waits bool
	err = r.stageOf(victim).db.QueryRowContext(ctx, "SELECT EXISTS (SELECT FROM sekali_outbox WHERE event_id = $1)", r.batch[victim]).Scan(&waits)
	if waits {
		r.report.KillsBeforeDelete++
	}
	return err
}

// count looks for orders that have no effect or several.
func (r *run) count(ctx context.Context) error {
	if err := r.countCalls(ctx); err != nil {
		return err
	}
	want := min(r.messages, r.pieces)
	for i, s := range r.stages {
		if i == 1 {
			want -= r.report.Uncertain // an operator decides
		}
		var effects, orders int
		if err := s.db.QueryRowContext(ctx, "SELECT count(*), count(DISTINCT order_id) FROM "+s.table).Scan(&effects, &orders); err != nil {
			return err
		}
		r.report.Effects = append(r.report.Effects, fmt.Sprintf("%d %s", effects, s.table))
		r.report.Lost += want - orders
		r.report.Doubled += effects - orders
	}
	return nil
}
