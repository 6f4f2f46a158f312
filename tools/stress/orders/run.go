package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// run is the parent. It starts the processes, kills some, and waits. One goroutine uses it.
type run struct {
	options

	place *place
	fleet *fleet.Fleet

	consumers []*fleet.Process
	producer  *fleet.Process
	resender  *fleet.Process // with -adopt
	resending settings       // what it sends
	sent      int            // orders that the broker has confirmed, all copies of them
	released  int            // orders that the producer may send
	undone    int            // effects that are missing until a dead letter is sent again

	report report
}

// sell runs the shop, and cleans up. It returns an error if there is no report.
func sell(ctx context.Context, o options) (r report, err error) {
	var restart []string
	if o.restartBroker {
		restart = append(restart, "rabbitmq")
	}
	if o.restartDB {
		restart = append(restart, "postgres")
	}
	s := &run{options: o}
	if s.fleet, err = fleet.New(ctx, restart...); err != nil {
		return r, err
	}
	s.fleet.Settings, s.fleet.Line, s.fleet.Verbose, s.fleet.Bar = s.settings, s.take, o.verbose, o.bar
	if s.place, err = newPlace(ctx, driverNames[o.driver], o.adopt); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, s.place.clear(ctx)) }()

	s.report = report{Driver: o.driver, Orders: o.messages, Poison: o.poison, Problems: []string{}}
	if o.adopt {
		s.report.Adoption = &adoption{}
	}
	start := time.Now()
	limited, cancel := context.WithTimeoutCause(ctx, o.timeout, fmt.Errorf("%s are over", o.timeout))
	defer cancel()
	traded := s.trade(limited)
	closed := s.fleet.Close()
	if traded != nil {
		if limited.Err() == nil || ctx.Err() != nil {
			return r, errors.Join(traded, closed)
		}
		s.report.problemf("%s", traded) // the tables say more
	}
	if closed != nil {
		return r, closed
	}
	s.report.Seconds = float64(time.Since(start).Milliseconds()) / 1000
	s.report.Restarts = s.fleet.Restarts
	s.report.Published, s.report.Deliveries = s.fleet.Said[linePublished], s.fleet.Said[fleet.Delivered]
	s.report.Processed, s.report.Duplicates = s.processed(), s.fleet.Said[inbox.Duplicate.String()]
	books, err := s.place.check(ctx, o.messages)
	if err != nil {
		return r, err
	}
	s.report.judge(books, o.kills)
	return s.report, nil
}

// trade returns when all orders are handled, all queues are empty, and all consumers have ended.
func (r *run) trade(ctx context.Context) error {
	for service := range handlers {
		for range r.processes {
			c := &fleet.Process{Role: service}
			if r.options.adopt {
				c.Release = byHand
			}
			if r.poison > 0 && service == poisoned {
				c.Release = flawed
			}
			r.consumers = append(r.consumers, c)
		}
	}
	if err := r.fleet.StartAll(ctx, r.consumers...); err != nil {
		return err
	}
	r.producer = &fleet.Process{Role: producerRole}
	if err := r.fleet.Start(r.producer); err != nil {
		return err
	}
	story := r.disturb
	if r.options.adopt {
		story = r.adopt
	}
	if err := story(ctx); err != nil {
		return err
	}
	r.undone = r.poison
	if err := r.finish(ctx); err != nil || r.poison == 0 {
		return err
	}
	return r.redrive(ctx)
}

func (r *run) settings(p *fleet.Process) any {
	s := settings{Driver: r.place.driver, Database: r.place.database, Broker: r.place.Broker, Release: p.Release, Messages: r.messages, Poison: r.poison, Batch: r.batch}
	switch p.Role {
	case producerRole: // after a kill, it begins again after the last batch that was confirmed
		s.From, s.To = r.sent, r.released
	case resenderRole:
		s.From, s.To, s.Every = r.resending.From, r.resending.To, r.resending.Every
	}
	return s
}

// release lets the producer send all orders below n.
func (r *run) release(n int) {
	if n > r.released {
		r.released = n
		r.producer.Write(strconv.Itoa(n) + "\n")
	}
}

func (r *run) processed() int { return r.fleet.Said[inbox.Processed.String()] }

// take counts what the fleet does not count.
func (r *run) take(from *fleet.Process, word, more string) (err error) {
	if r.report.Adoption != nil {
		r.report.Adoption.take(word, from)
	}
	if word == lineSent {
		r.sent, err = strconv.Atoi(more)
	}
	return err
}
