package main

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// poisoned is the service that has a bug with -poison.
const poisoned = "stock"

// openStates are the states of letters that still need an operator.
var openStates = []dlq.State{dlq.Waiting, dlq.Sending, dlq.Sent, dlq.Parked}

// openLetters opens the services' table of dead letters, as the CLI does. Their inbox knows which letters were processed.
func (p *place) openLetters(ctx context.Context) (*dlq.Letters, error) {
	box, err := pginbox.Open(ctx, p.db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return nil, err
	}
	return dlq.Open(ctx, p.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
}

// redriveAll sends letters that were never processed, and resolves the others. They have the key that they had, so
// their consumers recognise copies.
func (p *place) redriveAll(ctx context.Context, table *dlq.Letters) (dlq.Run, error) {
	conn, err := rabbit.NewConnection(p.Broker, rabbit.ConnectionConfig{ReconnectMax: time.Second})
	if err != nil {
		return dlq.Run{}, err
	}
	defer func() { _ = conn.Close() }()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		return dlq.Run{}, err
	}

	run, err := table.Redrive(ctx, pub.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	return run, errors.Join(err, pub.Close())
}

// redrive runs at the end with -poison. No consumer runs, and the table of dead letters has the orders that failed.
func (r *run) redrive(ctx context.Context) error {
	table, err := r.place.openLetters(ctx)
	if err != nil {
		return err
	}
	letters, err := table.Count(ctx, dlq.Filter{All: true})
	if err != nil {
		return err
	}
	r.report.DeadLetters = int(letters)

	for _, c := range r.consumers {
		c.Release = "" // the fixed one
	}
	if err := r.fleet.StartAll(ctx, r.consumers...); err != nil {
		return err
	}
	var run dlq.Run
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		run, err = r.place.redriveAll(ctx, table)
	}()
	waited := r.fleet.Until(ctx, "the letters to be redriven", func() bool { return isClosed(ended) })
	<-ended // it ends with ctx, too
	if err := errors.Join(waited, err); err != nil {
		return err
	}
	r.report.Redriven = int(run.Sent)
	r.undone = 0
	if err := r.drain(ctx); err != nil {
		return err
	}

	_, err = table.Fates(ctx, run.ID) // resolves the letters that were processed since they were sent
	return err
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
