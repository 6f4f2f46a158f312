package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// poisoned is the service that has a bug with -poison.
const poisoned = "stock"

// desk does the work of an operator. The commands sekali dlq collect and sekali dlq redrive do the same.
type desk struct {
	conn    *rabbit.Connection
	letters *dlq.Letters
}

// openDesk opens the table of dead letters, here in the database of the services. Their inbox knows which letters
// were processed.
func openDesk(ctx context.Context, p *place) (*desk, error) {
	if err := dlq.Migrate(ctx, p.db); err != nil {
		return nil, err
	}
	box, err := pginbox.Open(ctx, p.db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return nil, err
	}
	d := &desk{}
	if d.letters, err = dlq.Open(ctx, p.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}}); err != nil {
		return nil, err
	}
	d.conn, err = rabbit.NewConnection(p.Broker, rabbit.ConnectionConfig{ReconnectMax: time.Second})
	return d, err
}

// collect moves dead letters from a queue into the table, until enough reports true.
func (d *desk) collect(ctx context.Context, queue string, enough func() error) error {
	sub, err := rabbit.NewSubscriber(d.conn, rabbit.SubscriberConfig{Concurrency: concurrency})
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	router.AddConsumerHandler("letters", queue, sub, d.letters.Collector(dlq.CollectorConfig{}))
	ended := make(chan error, 1)
	go func() { ended <- router.Run(ctx) }()
	select {
	case <-router.Running():
		return errors.Join(enough(), router.Close(), <-ended)
	case err := <-ended: // it could not start
		return errors.Join(err, router.Close())
	}
}

// redrive sends letters that were never processed, and resolves the others. They have the key that they had, so
// their consumers recognise copies.
func (d *desk) redrive(ctx context.Context) (dlq.Run, error) {
	pub, err := rabbit.NewPublisher(d.conn, rabbit.PublisherConfig{})
	if err != nil {
		return dlq.Run{}, err
	}
	run, err := d.letters.Redrive(ctx, pub.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	return run, errors.Join(err, pub.Close())
}

// open counts the letters that still need an operator.
func (d *desk) open(ctx context.Context, run dlq.Run) (int64, error) {
	// A redrive first resolves letters that were processed since they were sent.
	if _, err := d.letters.Fates(ctx, run.ID); err != nil {
		return 0, err
	}
	return d.letters.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Sent, dlq.Parked}})
}

// redrive runs at the end with -poison. No consumer runs, and the dead letter queue has the orders that failed.
func (r *run) redrive(ctx context.Context) error {
	d, err := openDesk(ctx, r.place)
	if err != nil {
		return err
	}
	defer func() { _ = d.conn.Close() }()
	if err := r.collect(ctx, d); err != nil {
		return err
	}
	letters, err := d.letters.Count(ctx, dlq.Filter{All: true})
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
		run, err = d.redrive(ctx)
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
	if err := r.collect(ctx, d); err != nil { // letters that came back
		return err
	}
	left, err := d.open(ctx, run)
	r.report.Left = int(left)
	return err
}

// collect empties the dead letter queue. A consumer can have messages while the queue looks empty, so count again
// without one.
func (r *run) collect(ctx context.Context, d *desk) error {
	queue := rabbit.DeadLetterQueue(queueOf(poisoned))
	for {
		err := d.collect(ctx, queue, func() error {
			return r.untilEmpty(ctx, queue)
		})
		if err != nil {
			return fmt.Errorf("collect letters: %w", err)
		}
		if n, err := r.place.Waiting(queue); err != nil || n == 0 {
			return err
		}
	}
}

// look is the pause before the program looks at a queue again.
const look = 200 * time.Millisecond

func (r *run) untilEmpty(ctx context.Context, queue string) (err error) {
	var looked time.Time
	waited := r.fleet.Until(ctx, "the letters to be collected", func() bool {
		if time.Since(looked) < look {
			return false
		}
		looked = time.Now()
		var n int
		n, err = r.place.Waiting(queue)
		return err != nil || n == 0
	})
	return errors.Join(waited, err)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
