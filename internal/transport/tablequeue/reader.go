package tablequeue

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// lastWrite limits each write at a shutdown. Rows that it leaves behind come again after their lease.
const lastWrite = 2 * time.Second

// reader passes the due rows of one queue to a feed. One goroutine does all its work, so it needs one connection at most,
// and rows that end together share a transaction.
type reader struct {
	broker *Broker
	queue  *queue
	holder queued.Holder
	feed   *pump.Feed
	route  string

	held     map[int64]bool // the rows in the feed, in acked and in returned
	done     chan outcome   // has room for all held rows
	acked    []queued.Row
	returned []int64
	renewAt  time.Time
	rereadAt time.Time // when it last took a record that a recovery had read again
}

type outcome struct {
	row   queued.Row
	acked bool
}

// source returns the pump.Source for the table's half of a subscription.
func (b *Broker) source(c broker.SubscriberConfig) pump.Source {
	return func(_ context.Context, name string, feed *pump.Feed) (func(), error) {
		r := &reader{broker: b, feed: feed, held: make(map[int64]bool), done: make(chan outcome, max(1, c.Concurrency))}
		if !c.Queues {
			r.route, name = name, b.Queue(name)
		}
		r.queue = b.queue(name)
		r.holder = queued.Holder{Queue: r.queue.Queue, Name: rand.Text()}

		return r.run, nil
	}
}

func (r *reader) run() {
	defer r.broker.watch(r.queue)()
	ticker := time.NewTicker(pollEvery / 2)
	defer ticker.Stop()

	// A transaction that the shutdown interrupted could leave rows leased, so statements get a moment to finish.
	stopping := r.feed.Stopping
	ctx, cancel := linger.Context(stopping, lastWrite)
	defer cancel()

	for look := true; stopping.Err() == nil; {
		err := r.settle(ctx)
		if err == nil && look {
			err = r.take(ctx)
		}
		if err != nil && ctx.Err() == nil {
			r.broker.fail(r.queue, err)
		}

		var soon <-chan time.Time
		if err == nil && time.Since(r.rereadAt) < 5*pollEvery { // a recovery waits for each of its many small windows
			soon = time.After(pollEvery / 50)
		}

		select {
		case <-soon:
			look = true
		case o := <-r.done:
			r.note(o)
			look = true
		case <-r.queue.wake:
			look = true
		case <-ticker.C:
			look = err != nil
			r.broker.poll(stopping)
		case <-stopping.Done():
		}
	}

	r.drain(context.WithoutCancel(ctx), ticker.C)
}

// drain settles rows until the feed has none.
func (r *reader) drain(ctx context.Context, ticks <-chan time.Time) {
	for {
		limited, cancel := context.WithTimeout(ctx, lastWrite)
		_ = r.settle(limited) // the leases run out
		cancel()
		if len(r.held) == len(r.acked)+len(r.returned) {
			return
		}

		select {
		case o := <-r.done:
			r.note(o)
		case <-ticks:
		}
	}
}

func (r *reader) note(o outcome) {
	if o.acked {
		r.acked = append(r.acked, o.row)
	} else {
		r.returned = append(r.returned, o.row.ID)
	}
}

// settle deletes the acked rows, releases the returned rows, and renews the lease of the rest.
func (r *reader) settle(ctx context.Context) error {
	for len(r.done) > 0 {
		r.note(<-r.done)
	}

	if len(r.acked) > 0 {
		if err := r.holder.Finish(ctx, r.acked); err != nil {
			return err
		}
		for _, row := range r.acked {
			delete(r.held, row.ID)
		}
		r.acked = nil
	}

	if err := r.holder.Release(ctx, r.returned); err != nil {
		return err
	}
	for _, id := range r.returned {
		delete(r.held, id)
	}
	r.returned = nil

	if time.Now().Before(r.renewAt) {
		return nil
	}
	r.renewAt = time.Now().Add(queued.Lease / 4)

	return r.holder.Renew(ctx, slices.Sorted(maps.Keys(r.held)))
}

func (r *reader) take(ctx context.Context) error {
	d := queued.Demand{Rows: cap(r.done) - len(r.held), Held: slices.Collect(maps.Keys(r.held))}
	if d.Rows == 0 {
		return nil
	}
	if recovering := r.queue.consumer.Recovering; recovering != nil {
		d.ReplayedOnly = recovering(ctx)
	}

	rows, err := r.holder.Take(ctx, d)
	for _, row := range rows {
		if r.held[row.ID] = true; row.Message.Metadata[wire.HeaderReplay] == wire.Reread {
			r.rereadAt = time.Now()
		}
		r.feed.Push(pump.Item{
			Message: row.Message,
			Delivery: broker.Delivery{
				Broker: r.broker.Name(), Queue: r.queue.name, Route: r.route, Lane: row.Lane,
				Redelivered: row.Abandoned, Stopping: r.feed.Stopping,
			},
			Done: func(acked bool) { r.done <- outcome{row, acked} },
		})
	}

	return err
}
