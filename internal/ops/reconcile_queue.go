package ops

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/port"
	"github.com/sekali-mq/sekali/internal/recovery"
	"github.com/sekali-mq/sekali/internal/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A message that is not accounted for is missing if it lies before a limit. There are two ways to find one:
//
//   - If no consumer is connected, nothing is unacknowledged. The broker's count says how many are queued, and these are
//     the newest.
//   - If the consumer runs, the limit is the oldest message that it has handled within the grace period. That holds with
//     prefetch, lanes and partitions. If it has handled none and its queue is empty, the limit is the grace period itself.
//
// Dead letter queues and retry queues can hold messages of any age. While they have some that no receipt explains, the
// missing ones can be counted, but not named.

const (
	// countTries limits the search for a moment at which no producer is between publishing and keeping.
	countTries = 40
	// maxSkew is the difference between clocks that is taken for the time of reading them.
	maxSkew = 2 * time.Second
)

// queueState is what is known of the messages on their way to one consumer.
type queueState struct {
	*comparison

	depth  *dlq.Depth // nil if the broker has not counted
	why    string     // it has not
	outbox recovery.Queued
	// stopped says why the consumer may not be taking messages, or is "".
	stopped string
	// requeued is the last time at which old messages may have entered the queue again.
	requeued time.Time

	// The first pass sets these.
	retrying                    int64
	newest                      places // of those that are not accounted for; one more than the queue has
	oldestRecent, newestHandled time.Time

	// limit is the last place of a missing message. Up to spare of these may be elsewhere.
	limit    place
	spare    int64
	nameless bool
	suspects int64
	doubt    string
}

// place is the position of a message in the queue.
type place struct {
	micros int64
	row
}

func (m *sent) place() place { return place{m.due.UnixMicro(), m.row()} }

func (p place) compare(o place) int {
	return cmp.Or(cmp.Compare(p.micros, o.micros), cmp.Compare(p.producer, o.producer), cmp.Compare(p.id, o.id))
}

// places is a heap with the earliest at the top.
type places []place

func (h *places) Len() int           { return len(*h) }
func (h *places) Less(i, j int) bool { return (*h)[i].compare((*h)[j]) < 0 }
func (h *places) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *places) Push(p any)         { *h = append(*h, p.(place)) } //nolint:forcetypeassert,errcheck // only observe pushes
func (h *places) Pop() any           { *h = (*h)[:len(*h)-1]; return nil }

// readQueue fixes the end of the comparison, and then counts. So each message is counted, or has left the queue before
// its claim is looked up.
func (c *comparison) readQueue(ctx context.Context) (q *queueState, err error) {
	q = &queueState{comparison: c}
	c.producers = slices.Clone(c.producers)
	for i, p := range c.producers {
		c.producers[i] = new(*p)
	}

	for try := 1; ; try++ {
		if err := c.readClocks(ctx); err != nil {
			return nil, err
		}
		if c.site.store != nil {
			if q.outbox, err = c.site.store.Queued(ctx, c.queue); err != nil {
				return nil, err
			}
		}
		if q.count(ctx); !q.unattended() || q.depth.Waiting == 0 || try == countTries || c.quiet(ctx) {
			break
		}
		if err := backoff.Sleep(ctx, time.Duration(try)*time.Millisecond); err != nil {
			return nil, err
		}
	}

	started, err := q.readState(ctx)
	for _, t := range []time.Time{started, c.site.restore.Changed, c.actions[actionResume], c.replayed()} {
		q.requeued = later(q.requeued, t)
	}

	return q, err
}

func (c *comparison) replayed() time.Time {
	return later(c.actions[actionReplay], c.actions[actionReplayEnd])
}

func (c *comparison) readClocks(ctx context.Context) (err error) {
	if c.now, err = c.site.Inbox.Clock(ctx); err != nil {
		return err
	}

	read := time.Now()
	for _, p := range c.producers {
		if err := p.refresh(ctx); err != nil {
			return err
		}
		if p.behind = c.now.Add(time.Since(read)).Sub(p.Now); p.behind.Abs() < maxSkew {
			p.behind = 0
		}
	}

	return nil
}

// quiet reports that the count has no message that is not part of the comparison.
func (c *comparison) quiet(ctx context.Context) bool {
	return !slices.ContainsFunc(c.producers, func(p *producer) bool {
		if box, ok := p.site.Outbox.(OutboxMonitor); ok {
			// A row that has waited for long is not being sent.
			if n, oldest, err := box.Waiting(ctx); err != nil || n > 0 && p.Now.Sub(oldest) < time.Minute {
				return true
			}
		}
		now, err := p.site.store.Bounds(ctx)

		return err != nil || now.Last != p.Last
	})
}

// count asks the broker. Without its answer, less can be decided.
func (q *queueState) count(ctx context.Context) {
	b := q.system.broker()
	if q.depth, q.why = nil, "no broker has counted its queue"; b == nil || b.VirtualHost() != q.broker {
		if q.topology.Broker == "" {
			q.why += ": give the URL of its RabbitMQ"
		}
		return
	}

	d, err := b.Depth(ctx, q.queue)
	add := func(queue string, to *int) {
		if err == nil {
			n, failed := port.Count(ctx, b, queue)
			*to, err = *to+n.Waiting, failed
		}
	}
	for _, step := range q.topology.RetrySteps {
		if name := wire.RetryQueue(q.queue, step); !d.RetriesUnknown && !slices.Contains(d.RetryQueues, name) {
			add(name, &d.Retrying)
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append([]string{d.DeadLetterQueue}, q.topology.DeadLetterQueues...)))) {
		if _, counted := d.DeadIn[name]; !counted && name != d.DeadLetterQueue {
			add(name, &d.Dead)
		}
		add(name+wire.Unstorable, &d.Dead)
	}

	switch {
	case err == nil:
		q.depth = &d
	case !errors.Is(err, errors.ErrUnsupported):
		q.why, q.unreached = err.Error(), err
	}
}

// unattended reports that the broker has counted, and no message can be unacknowledged.
func (q *queueState) unattended() bool { return q.depth != nil && q.depth.Consumers == 0 }

// readState sets stopped. It returns since when a process of the consumer has been running.
func (q *queueState) readState(ctx context.Context) (since time.Time, err error) {
	processes, err := q.site.Inbox.Processes(ctx)
	q.stopped = "no process of it runs"
	for _, p := range processes {
		switch {
		case p.Consumer != q.Consumer || !inbox.Running(p):
		case p.Stopped != "":
			q.stopped = "it has stopped itself: " + p.Stopped
			return since, nil
		case since.IsZero() || p.Since.Before(since):
			since, q.stopped = p.Since, ""
		}
	}

	switch {
	case q.consumer.Paused():
		q.stopped = "it is paused"
	case q.unattended():
		q.stopped = "no process is connected to its queue"
	}

	return since, err
}

// observe takes note of a message in the first pass.
func (q *queueState) observe(m *sent) {
	switch {
	case m.fate == retrying:
		q.retrying++
	case m.fate == queued && q.unattended():
		if heap.Push(&q.newest, m.place()); len(q.newest) > q.depth.Waiting+1 {
			heap.Pop(&q.newest)
		}
	case m.fate != processed || m.claimed.Before(m.at.Add(-maxSkew)): // an earlier copy has made the claim
	case m.claimed.Before(q.now.Add(-q.sel.Grace)):
		q.newestHandled = later(q.newestHandled, m.at)
	case q.oldestRecent.IsZero() || m.at.Before(q.oldestRecent):
		q.oldestRecent = m.at
	}
}

// decide sets the limit, after the first pass.
func (q *queueState) decide(ctx context.Context) error {
	var d dlq.Depth
	if q.depth != nil {
		d = *q.depth
	}
	delayed := max(0, int64(d.Retrying)+q.outbox.Waiting()+q.outbox.Aside-q.retrying)
	q.spare = int64(d.Dead)

	switch {
	case q.sub == nil && (q.depth == nil || d.RetriesUnknown):
		q.doubt = "its retries cannot be counted, and it records them only with KeepSent"
	case q.unattended():
		q.spare += delayed
		q.doubt = "its queue has " + Plural(d.Waiting, "message")
		if len(q.newest) > d.Waiting {
			q.limit = q.newest[0]
			q.nameless = d.Waiting > 0 && q.replayed().UnixMicro() > q.limit.micros // copies of old ones are among them
		}
	case q.stopped != "":
		q.doubt = q.stopped + ", and it may hold messages that no broker counts"
	case q.site.restore.Phase != recovery.Done:
		q.doubt = "its database is being recovered, and it may hold messages that no broker counts"
	default:
		switch {
		case q.sub == nil: // its retries leave no receipt, and come back at the end of the queue
			q.spare += delayed + int64(d.Waiting)
		case !q.replayed().IsZero() || q.site.restore.ID != 0:
			q.spare += q.outbox.Replayed + q.outbox.Aside + max(0, q.outbox.Others-q.retrying)
		default:
			q.spare += q.outbox.Aside
		}

		return q.decideRunning(ctx)
	}

	return nil
}

func (q *queueState) decideRunning(ctx context.Context) error {
	slack, idle := q.sel.Grace/10, q.now.Add(-q.sel.Grace) // slack: a relay notes the time after it has published
	limit := q.newestHandled.Add(-slack)
	q.doubt = fmt.Sprintf("it has not been past them for %s", q.sel.Grace)

	switch {
	case !q.oldestRecent.IsZero():
		limit = q.oldestRecent.Add(-slack)
	case q.depth == nil:
		q.doubt += ", and " + q.why
	case q.depth.Waiting == 0 && idle.After(q.requeued):
		stats, err := q.site.Inbox.Stats(ctx, q.Consumer) // it may be busy with messages that are not compared
		if err != nil {
			return err
		}
		if stats.Newest.Before(idle) {
			limit = idle
		}
	}
	if limit.After(idle) {
		limit = idle
	}

	if limit.After(q.requeued) {
		q.limit = place{micros: limit.UnixMicro()}
	}

	return nil
}

// judge tells missing messages from queued ones, in the second pass.
func (q *queueState) judge(m *sent, counts bool) {
	switch {
	case m.fate != queued || m.place().compare(q.limit) > 0:
	case m.failed && q.depth == nil:
		q.doubt = "some have failed and may be uncollected dead letters, and " + q.why
	case q.rule == nil && !q.derivedFor(m):
		q.doubt = "a func makes its keys, which it has recorded only since it has KeepSent"
	case q.spare == 0 && !q.nameless:
		m.fate = missing
	case counts:
		q.suspects++
	}
}

// unnamed is how many of the queued ones are missing at least.
func (q *queueState) unnamed() int64 { return max(0, q.suspects-q.spare) }

// reason says why messages count as queued.
func (q *queueState) reason() string {
	switch {
	case q.suspects == 0:
		return q.doubt
	case q.depth != nil && q.depth.Dead > 0:
		return "it has " + Plural(q.depth.Dead, "uncollected dead letter") + ": " +
			SuggestCollect("--until-empty", q.depth.DeadLetterQueue)
	case q.spare == 0:
		return "its queue may have replayed messages"
	}

	return "retries or replayed messages are on their way, and it is not known which"
}
