package reconcile

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const (
	// countTries limits the search for a moment at which no producer is between publishing and keeping.
	countTries = 40
	// maxSkew is the difference between clocks that is taken for the time of reading them.
	maxSkew = 2 * time.Second
)

// queueState is what is known of the messages on their way to one consumer.
type queueState struct {
	*Comparison

	depth  *dlq.Depth // nil if the broker has not counted
	why    string     // it has not
	outbox recovery.Queued
	// stored has the event IDs in the consumer's table of private queues.
	stored map[string]bool
	// head has the event IDs of the messages that were peeked at.
	head   map[string]bool
	peeked int
	// stopped says why the consumer may not be taking messages, or is "".
	stopped string
	// requeued is the last time at which old messages may have entered the queue again.
	requeued time.Time

	// The first pass sets these.
	retrying                    int64
	newest                      places // of those that are not accounted for; one more than the queue has
	oldestRecent, newestHandled time.Time
	// postponed have the receipt of a retry that is not due soon. In the second pass, they are the lost ones.
	postponed map[place]bool

	// limit is the last place of a missing message. Up to spare of these may be elsewhere.
	limit    place
	spare    int64
	nameless bool
	suspects int64
	doubt    string
}

// readQueue fixes the end of the comparison, and then counts. So each message is counted, or has left the queue before
// its claim is looked up.
func (c *Comparison) readQueue(ctx context.Context) (q *queueState, err error) {
	q = &queueState{Comparison: c, postponed: make(map[place]bool)}
	c.producers = slices.Clone(c.producers)
	for i, p := range c.producers {
		c.producers[i] = new(*p)
	}

	if err := c.readClocks(ctx); err != nil {
		return nil, err
	}
	if c.Site.Store != nil {
		if q.outbox, err = c.Site.Store.Queued(ctx, c.Queue); err != nil {
			return nil, err
		}
	}
	if q.stored, err = c.storedEvents(ctx); err != nil {
		return nil, err
	}
	if err := c.ReadBlocked(ctx); err != nil {
		return nil, err
	}
	q.count(ctx)
	if q.unattended() && q.depth.Waiting > 0 {
		if err := q.recount(ctx); err != nil {
			return nil, err
		}
		if err := q.peek(ctx); err != nil {
			return nil, err
		}
	}

	started, err := q.readState(ctx)
	for _, t := range []time.Time{started, c.Site.Restore.Changed, c.Actions[audit.ActionResume], c.LastReplay()} {
		q.requeued = times.Later(q.requeued, t)
	}

	return q, err
}

// LastReplay returns when a replay to the consumer last began or ended, or zero.
func (c *Comparison) LastReplay() time.Time {
	return times.Later(c.Actions[audit.ActionReplay], c.Actions[audit.ActionReplayEnd])
}

// Clock returns the present time of the consumer's database.
func (c *Comparison) Clock() time.Time { return c.now.Add(time.Since(c.nowRead)) }

func (c *Comparison) readClocks(ctx context.Context) (err error) {
	if c.now, err = c.Site.Inbox.Clock(ctx); err != nil {
		return err
	}

	c.nowRead = time.Now()
	for _, p := range c.producers {
		if err := p.refresh(ctx); err != nil {
			return err
		}
		p.behind = c.Clock().Sub(p.Now)
		if p.behind.Abs() < maxSkew {
			p.behind = 0
		}
	}

	return nil
}

// recount takes off the count what was published after the end of the comparison. A relay keeps a message a moment after
// it has published it, so each try can only be too high, and the lowest is the best.
func (q *queueState) recount(ctx context.Context) error {
	after := make(cursor)
	since := 0
	settled := false
	for _, p := range q.producers {
		after[p] = p.Last
	}

	for try := range countTries {
		n, err := q.sentAfter(ctx, after)
		since += n
		if err != nil || settled && n == 0 {
			return err
		}

		now, err := port.Count(ctx, q.system.TimedBroker(), q.Queue)
		if err != nil || now.Consumers > 0 {
			return context.Cause(ctx) // the count so far is safe
		}
		q.depth.Waiting = max(0, min(q.depth.Waiting, now.Waiting-since))

		settled = !slices.ContainsFunc(q.producers, func(p *producer) bool { return p.sending(ctx) })
		if !settled {
			if err := backoff.Sleep(ctx, time.Duration(try)*time.Millisecond); err != nil {
				return err
			}
		}
	}

	return nil
}

// canPeek is false on a log such as Kafka, where no message returns to the head of a queue. It is also false for a queue
// with key lanes: an instance that started meanwhile would get the later messages first, and a quorum queue with a single
// active consumer refuses the read.
func (q *queueState) canPeek() bool { return !q.Traits.Log && q.Traits.LaneRule == "" }

// peek reads the head of the queue. A crash returns messages there that are older than some which were acknowledged.
func (q *queueState) peek(ctx context.Context) error {
	n := min(q.Selection.Peek, q.depth.Waiting)
	if n == 0 || q.system.Transport == nil || !q.canPeek() {
		return nil
	}

	head, err := port.Peek(ctx, q.system.Transport, q.Queue, n)
	if err != nil {
		return system.Unknown{Kind: system.TheBroker, Err: fmt.Errorf("peek at %q: %w", q.Queue, err)}
	}

	q.head = make(map[string]bool, len(head))
	for _, metadata := range head {
		if id := metadata["event_id"]; id != "" {
			q.head[id] = true
			q.peeked++
		}
	}

	return nil
}

// sentAfter counts the next messages for the consumer, and moves the cursor past them.
func (q *queueState) sentAfter(ctx context.Context, after cursor) (n int, err error) {
	for _, p := range q.producers {
		page, err := p.site.Store.SentPage(ctx, recovery.SentFilter{Topics: q.Topics, After: after[p]})
		if err != nil {
			return n, p.site.Unreachable(system.PartDatabase, err)
		}
		for _, m := range page {
			after[p] = m.ID
			if q.gets(m) && q.reaches(m.Broker) {
				n++
			}
		}
	}

	return n, nil
}

// sending reports whether its relay may have published a message that is not kept yet.
func (p *producer) sending(ctx context.Context) bool {
	box := p.site.Outbox
	if box == nil {
		return true
	}
	if n, _, err := box.Waiting(ctx); err != nil || n == 0 {
		return err != nil
	}
	relay, err := box.Target(ctx)

	return err != nil || relay != ""
}

// count asks the broker. Without its answer, less can be decided.
func (q *queueState) count(ctx context.Context) {
	b := q.system.TimedBroker()
	q.depth = nil
	q.why = "no broker has counted its queue"
	if b == nil || b.VirtualHost() != q.Broker {
		if q.Traits.VirtualHosts {
			q.why += ": give the URL of its RabbitMQ"
		}
		return
	}

	d, err := b.Depth(ctx, q.Queue)
	add := func(queue string, to *int) {
		if err == nil {
			n, failed := port.Count(ctx, b, queue)
			*to, err = *to+n.Waiting, failed
		}
	}
	for _, step := range q.Topology.RetrySteps {
		if name := wire.RetryQueue(q.Queue, step); !d.RetriesUnknown && !slices.Contains(d.RetryQueues, name) {
			add(name, &d.Retrying)
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append([]string{d.DeadLetterQueue}, q.Topology.DeadLetterQueues...)))) {
		if _, counted := d.DeadIn[name]; !counted && name != d.DeadLetterQueue {
			add(name, &d.Dead)
		}
		add(name+wire.Unstorable, &d.Dead)
	}

	switch {
	case err == nil:
		q.depth = &d
	case !errors.Is(err, errors.ErrUnsupported):
		q.why = secret.Mask(err.Error())
		q.unreached = err
	}
}

// unseen is how many of the queue's messages are behind its head.
func (q *queueState) unseen() int { return q.depth.Waiting - q.peeked }

// unattended reports that the broker has counted, and no message can be unacknowledged.
func (q *queueState) unattended() bool { return q.depth != nil && q.depth.Consumers == 0 }

// readState sets stopped. It returns since when a process of the consumer has been running.
func (q *queueState) readState(ctx context.Context) (since time.Time, err error) {
	processes, err := q.Site.Inbox.Processes(ctx)
	q.stopped = "no process of it runs"
	for _, p := range processes {
		switch {
		case p.Consumer != q.Consumer || !history.Running(p):
		case p.Stopped != "":
			q.stopped = "its circuit breaker has stopped it: " + p.Stopped
			return since, nil
		case since.IsZero() || p.Since.Before(since):
			since = p.Since
			q.stopped = ""
		}
	}

	switch {
	case q.Registration.Paused():
		q.stopped = "it is paused"
	case q.unattended():
		q.stopped = "no process is connected to its queue"
	}

	return since, err
}
