package tablequeue

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// lastWrite limits each write at a shutdown. Rows that it leaves behind come again after their lease.
	lastWrite = 2 * time.Second
	// A reader holds as many pages ahead as it has finished within aheadTime, but at most aheadPages. So quick handlers
	// share the reader's transactions, and slow handlers keep no work from other instances.
	aheadTime  = pageTime / 2
	aheadPages = 256
	// deleteWithin is how long finished rows wait for others.
	deleteWithin = 100 * time.Millisecond
	// gatherLetters is how long a reader of dead letters takes no rows after it has emptied its queue. The letters of a
	// burst then share their transactions.
	gatherLetters = 100 * time.Millisecond
	// nextBytes limits the rows that a reader holds behind front rows.
	nextBytes = 16 << 20
)

// reader passes the due rows of one queue to a feed. One goroutine does all its work, so it needs one connection at most,
// and pages that end together share a transaction.
type reader struct {
	broker      *Broker
	queue       *queue
	holder      queued.Holder
	feed        *pump.Feed
	route       string // empty for a queue of dead letters
	concurrency int
	done        chan *pageRun // has room for all running pages

	running  map[int64]*pageRun // by the ID of the front row
	finished []queued.Page      // not deleted yet
	returned []queued.Page      // not released yet
	sleeps   []time.Duration    // of the finished pages that are pending
	lately   []time.Time        // when pages were finished within aheadTime
	nextRows int                // the length of the next pages
	largest  int                // the largest payload among the pages that were taken last
	payloads memory.Account     // of the front rows that are running
	probes   prober
	cursor   queued.Cursor
	repaired queued.LaneID // the last lane that repair has checked

	exchangeAt time.Time // zero while there is no reason for an exchange
	takeAt     time.Time // see gatherLetters
	renewAt    time.Time
	rereadAt   time.Time // when it last took a record that a recovery had read again
}

// source returns the pump.Source for the table's half of a subscription.
func (b *Broker) source(c broker.SubscriberConfig) pump.Source {
	return func(_ context.Context, name string, feed *pump.Feed) (func(), error) {
		r := &reader{
			broker: b, feed: feed, concurrency: max(1, c.Concurrency), nextRows: pageRows,
			running: make(map[int64]*pageRun),
		}
		r.done = make(chan *pageRun, r.concurrency+aheadPages)
		if !c.Queues {
			r.route = name
			name = b.Queue(name)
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

	r.broker.poller.firstLook(stopping, r.queue)
	for stopping.Err() == nil {
		if err := r.work(ctx); err != nil && ctx.Err() == nil {
			r.broker.fail(r.queue, err)
			r.exchangeAt = time.Now().Add(pollEvery / 2)
		}

		var exchangeDue <-chan time.Time
		if !r.exchangeAt.IsZero() {
			exchangeDue = time.After(time.Until(r.exchangeAt))
		}

		select {
		case <-exchangeDue:
		case run := <-r.done:
			r.note(run)
		case <-r.queue.wake:
			r.refill()
		case <-r.queue.probe:
			r.probe(ctx)
		case <-ticker.C: // leases may need a renewal
		case <-stopping.Done():
		}
		r.takeSignals(ctx)
	}

	r.drain(context.WithoutCancel(ctx), ticker.C)
}

// takeSignals takes all that has happened since the last exchange. A select picks only one ready channel, at random, so
// one exchange now serves the signals that would otherwise cause one each.
func (r *reader) takeSignals(ctx context.Context) {
	for len(r.done) > 0 {
		r.note(<-r.done)
	}
	if received(r.queue.wake) {
		r.refill()
	}
	if received(r.queue.probe) {
		r.probe(ctx)
	}
}

func received(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// probe lets one blocked lane try again early.
func (r *reader) probe(ctx context.Context) {
	r.repair(ctx)
	r.probes.allowOne()
	r.refill()
}

// drain settles pages until the feed has none.
func (r *reader) drain(ctx context.Context, ticks <-chan time.Time) {
	for {
		limited, cancel := context.WithTimeout(ctx, lastWrite)
		_ = r.work(limited) // the leases run out
		cancel()
		if len(r.running) == 0 {
			return
		}

		select {
		case run := <-r.done:
			r.note(run)
		case <-ticks:
		}
	}
}

// note takes a page back from the feed.
func (r *reader) note(run *pageRun) {
	page := run.page.WithoutPayload() // the next exchange reads other payloads in its place
	delete(r.running, page.ID)
	r.payloads.Release(page.Size)
	r.probes.note(run)
	if run.acked == 0 {
		r.returned = append(r.returned, page)
		r.refill()

		return
	}

	if len(page.Next) > 0 { // rows that a page does not reach were read in vain
		r.nextRows = min(pageRows, 4*run.acked)
	}
	page.Next = page.Next[:run.acked-1]
	if run.pendingFor > 0 {
		page.Round = queued.RoundAfter(run.lastRow())
		r.sleeps = append(r.sleeps, run.pendingFor)
	}
	r.finished = append(r.finished, page)

	// Without a claim, a crash would run the message again until its row is deleted. And pending rows wait for the front.
	if !run.claimed || page.HasPending {
		r.exchangeWithin(0)
		return
	}
	if r.concurrency > 1 || !page.Abandoned { // a page that is taken ahead would pass the next row of this lane
		r.lately = append(r.lately, time.Now())
	}
	r.exchangeWithin(deleteWithin)
	r.refill()
}

// ahead returns how many pages the reader may hold beyond its concurrency.
func (r *reader) ahead() int {
	for len(r.lately) > aheadPages || len(r.lately) > 0 && time.Since(r.lately[0]) > aheadTime {
		r.lately = r.lately[1:]
	}

	return len(r.lately)
}

// refill looks for rows unless the feed has enough. Then the end of a page will.
func (r *reader) refill() {
	if len(r.running) < r.concurrency+r.ahead()/2 {
		r.exchangeWithin(0)
	}
}

func (r *reader) exchangeWithin(wait time.Duration) {
	if at := time.Now().Add(wait); r.exchangeAt.IsZero() || at.Before(r.exchangeAt) {
		r.exchangeAt = at
	}
}

// work releases, exchanges and renews what is due.
func (r *reader) work(ctx context.Context) error {
	for len(r.done) > 0 {
		r.note(<-r.done)
	}

	if err := r.holder.Release(ctx, r.returned); err != nil {
		return err
	}
	r.returned = nil

	if !time.Now().Before(r.renewAt) {
		r.renewAt = time.Now().Add(queued.Lease / 4)
		if err := r.holder.Renew(ctx, slices.Sorted(maps.Keys(r.running))); err != nil {
			return err
		}
	}

	if r.feed.Stopping.Err() != nil {
		return r.exchange(ctx, queued.Demand{})
	}
	if r.exchangeAt.IsZero() || time.Now().Before(r.exchangeAt) {
		return nil
	}

	if time.Now().Before(r.takeAt) {
		err := r.exchange(ctx, queued.Demand{})
		r.exchangeAt = r.takeAt
		return err
	}

	wait, news := r.queue.returned.beforeLook()
	if wait > 0 {
		r.exchangeAt = time.Now().Add(wait)
		return nil
	}

	demand := r.demand(ctx)
	err := r.queue.consumer.Load().Environment.Take(ctx, func(state environment.State) error {
		demand.LastWithheld = state.LastQueued
		demand.Guard = state.Guard(environment.Queued)
		return r.exchange(ctx, demand)
	})
	if err != nil {
		return err
	}

	return r.noteReturnedEnd(ctx, demand, news)
}

func (r *reader) demand(ctx context.Context) queued.Demand {
	d := queued.Demand{
		Pages: r.concurrency + r.ahead() - len(r.running), NextRows: r.nextRows, NextBytes: nextBytes,
		Held: slices.Sorted(maps.Keys(r.running)), Memory: &r.payloads, OneLoop: r.concurrency == 1,
	}
	if d.Pages <= 0 {
		return d
	}
	if r.largest > memory.Small { // MySQL reads each payload for its length, also of the rows that will not fit
		d.Pages = min(d.Pages, max(1, memory.Limit/r.largest))
	}

	for _, run := range r.running {
		d.NextBytes -= run.nextBytes
	}
	if owner := r.owner(); owner != nil {
		d.Share = owner.Share()
	}
	if recovering := r.queue.consumer.Load().Recovering; recovering != nil {
		d.ReplayedOnly = recovering(ctx)
	}
	if !d.ReplayedOnly {
		d.Probes = r.probes.find(ctx, r.queue.Queue, d.Pages)
		d.Cursor = &r.cursor
	}

	return d
}

// owner is nil unless the transport has partitions.
func (r *reader) owner() offsets.Owner {
	if link := r.broker.positions; link != nil {
		return link.Owner(r.queue.name)
	}

	return nil
}

func (r *reader) exchange(ctx context.Context, d queued.Demand) error {
	pages, err := r.holder.Exchange(ctx, r.finished, d)
	if err != nil {
		return err
	}
	r.wakeSleepers()
	r.queue.writes.Add(int64(len(r.finished)))
	r.finished = nil
	r.exchangeAt = time.Time{}

	emptied := len(pages) > 0 && len(pages) < d.Pages
	if emptied && r.route == "" {
		r.takeAt = time.Now().Add(gatherLetters)
	}

	if len(pages) > 0 {
		r.largest = 0
	}
	for _, page := range pages {
		r.largest = max(r.largest, page.Size)
		if page.Message.Metadata[wire.HeaderReplay] == wire.Reread {
			r.rereadAt = time.Now()
		}
		r.running[page.ID] = r.start(page)
	}
	if time.Since(r.rereadAt) < 5*pollEvery { // a recovery waits for each of its many small windows
		r.exchangeWithin(pollEvery / 50)
	}

	return nil
}

// wakeSleepers follows an exchange that may have put pending rows to sleep. It does for them what Broker.put does for a retry.
func (r *reader) wakeSleepers() {
	for _, wait := range r.sleeps {
		if wait <= pollEvery {
			time.AfterFunc(wait, r.queue.signal)
		}
	}
	r.sleeps = nil
}
