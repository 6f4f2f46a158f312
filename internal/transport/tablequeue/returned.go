package tablequeue

// The table is the way out for messages that their broker has taken back too often. Package rabbit decides which those are,
// and flags them with NeedsStoring; its file returned.go explains why. This file stores them, and keeps their order.

import (
	"context"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// returnsEndAfter is the time without a returned message after which no further one is expected.
const returnsEndAfter = 250 * time.Millisecond

// loopLane has the returned messages of a loop that is the sole consumer of its queue. Every instance runs rows, and a lane
// makes them run these one after the other. It exists only in the table: its messages are delivered without a lane, so none
// waits for the retry or the dead letter of another.
const loopLane = "(returned messages)"

// loopLanePoll is how often a reader looks whether another instance has finished loopLane.
const loopLanePoll = 100 * time.Millisecond

var _ port.ConsumerSetter = (*Broker)(nil)

// SetConsumer implements port.ConsumerSetter. It passes the consumer on to the transport, with a probe of the table.
func (b *Broker) SetConsumer(queue string, consumer inbound.Consumer) {
	transport, ok := broker.As[port.ConsumerSetter](b.Broker)
	if !ok {
		return
	}

	u := b.queue(queue)
	consumer.ProbeTable = func(ctx context.Context) error {
		hasAbandoned, err := u.CheckRoom(ctx)
		if err != nil && ctx.Err() == nil {
			b.fail(u, err)
		}
		if hasAbandoned {
			u.returned.expect()
			u.signal()
		}

		return err
	}
	transport.SetConsumer(queue, consumer)
}

// storeReturned stores a message that has the flag NeedsStoring, together with the next such messages of all lanes.
func (m *merger) storeReturned(ctx context.Context, msg *message.Message) error {
	u := m.lanes
	row, _ := u.rowOf(msg) // waiting for the codec would leave the message to the delivery limit

	followers := pump.FollowersInAllLanes(msg, m.storeLimit-1)
	rows := u.rowsOf(row, followers.Messages, func(follower *message.Message, _ queued.Row) bool {
		return letter.ReturnsOf(follower.Context()).NeedsStoring
	})

	isSoleLoop := m.config.Concurrency <= 1 && inbound.From(msg.Context()).Kept().SoleConsumer
	for i := range rows {
		if rows[i].Lane == "" && isSoleLoop {
			rows[i].Lane = loopLane
		}
	}
	// A follower is settled only when the cache knows its lane, also after an error, because the commit may have succeeded.
	stored := 0
	defer func() {
		for _, r := range rows {
			if r.Lane != "" {
				u.lanes.add(r.LaneID())
			}
		}
		followers.Settle(stored)
	}()

	defer u.signal()
	u.returned.beginStore()
	defer u.returned.endStore()

	lasting, cancel := linger.Context(ctx, lastWrite)
	defer cancel()
	u.writes.Add(int64(len(rows)))
	if err := u.withTypes().PutReturned(lasting, rows...); err != nil {
		return err
	}
	stored = len(rows) - 1

	return nil
}

// awaitReturned lets a live message wait for the returned messages that are older. A sole consumer that takes over may find
// rows that its predecessor has stored at its stop.
func (m *merger) awaitReturned(msg *message.Message) {
	u := m.lanes
	d, _ := broker.DeliveryOf(msg.Context())
	if received := inbound.From(msg.Context()).Kept(); received != nil && received.TakesOver {
		if has, _ := u.hasLoopLane(d.Stopping); has { // the run meets an error again
			u.returned.expect()
			u.signal()
		}
	}

	u.returned.await(d.Stopping)
}

// hasLoopLane reports whether a row of loopLane is due or runs.
func (u *queue) hasLoopLane(ctx context.Context) (bool, error) {
	lane := queued.LiveLaneID(loopLane)
	draining, err := u.Draining(ctx, []queued.LaneID{lane})

	return draining[lane], err
}

// returnedRows orders three things in a queue: storing returned messages, running their rows, and running live messages.
//
// Storing comes first. One of the rows may crash the process, which would return the messages that are not stored yet once
// more. So the reader takes no rows while returned messages keep coming.
//
// Live messages come last if the consumer keeps the order of its queue, because the returned messages are older. They wait
// until the reader holds no abandoned row, and has found no further one. Except for loopLane, they do not wait for the
// rows that another process runs, because instances that share a queue have no common order.
type returnedRows struct {
	mu       sync.Mutex
	finished chan struct{} // nil unless the table may have such rows; closed when they have run
	news     int           // counts the reasons to look at the table again
	storing  int           // transactions
	lastNews time.Time
}

// expect notes that the table may have rows of returned messages, and that more may follow.
func (r *returnedRows) expect() {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.finished == nil {
		r.finished = make(chan struct{})
	}
	r.news++
	r.lastNews = time.Now()
}

func (r *returnedRows) areExpected() bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.finished != nil
}

func (r *returnedRows) beginStore() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.storing++
}

func (r *returnedRows) endStore() {
	r.expect()

	r.mu.Lock()
	defer r.mu.Unlock()
	r.storing--
}

// beforeLook returns how long the reader must still wait before it takes rows, and the argument for noneLeft.
func (r *returnedRows) beforeLook() (wait time.Duration, news int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.storing > 0 {
		return returnsEndAfter, r.news
	}

	return returnsEndAfter - time.Since(r.lastNews), r.news
}

// noneLeft lets the live messages run, unless rows were stored since the reader began its look.
func (r *returnedRows) noneLeft(news int) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.finished != nil && news == r.news {
		close(r.finished)
		r.finished = nil
	}
}

// await returns when the rows have run, or when ctx ends.
func (r *returnedRows) await(ctx context.Context) {
	r.mu.Lock()
	finished := r.finished
	r.mu.Unlock()
	if finished == nil {
		return
	}

	select {
	case <-finished:
	case <-ctx.Done():
	}
}

// noteReturnedEnd follows an exchange. It lets the live messages run if no returned message is left.
func (r *reader) noteReturnedEnd(ctx context.Context, d queued.Demand, news int) error {
	if d.Pages <= 0 || !r.queue.returned.areExpected() || r.mayHaveAbandoned() {
		return nil
	}

	if d.OneLoop && !d.ReplayedOnly {
		runsElsewhere, err := r.queue.hasLoopLane(ctx)
		if runsElsewhere || err != nil {
			r.exchangeWithin(loopLanePoll)
			return err
		}
	}
	r.queue.returned.noneLeft(news)

	return nil
}

// mayHaveAbandoned reports whether a page that runs, or waits for its run, has a returned message or one of a dead process.
// A large page counts, too, because such a row may have stayed in the table for lack of memory.
func (r *reader) mayHaveAbandoned() bool {
	for _, run := range r.running {
		if run.page.Abandoned || run.page.Size > memory.Small {
			return true
		}
	}

	return false
}
