package reconcile

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// A message that is not accounted for is missing if it lies before a limit. There are two ways to find one:
//
//   - If no consumer is connected, nothing is unacknowledged. The broker's count says how many are queued, and these are
//     the newest, except for those that a crash has returned to its head.
//   - If the consumer runs, the limit is the oldest message that it has handled within the grace period. That holds with
//     prefetch, lanes and partitions. If it has handled none and its queue is empty, the limit is the grace period itself.
//
// Dead letter queues and retry queues can hold messages of any age. While they have some that no receipt explains, the
// missing ones can be counted, but not named. A message that waits for a retry is missing if all of its queues are empty.

// place is the position of a message in the queue.
type place struct {
	micros int64
	row
}

func (m *Kept) place() place { return place{m.Due.UnixMicro(), m.row()} }

func (p place) compare(o place) int {
	return cmp.Or(cmp.Compare(p.micros, o.micros), cmp.Compare(p.producer, o.producer), cmp.Compare(p.id, o.id))
}

// places is a heap with the earliest at the top.
type places []place

func (h *places) Len() int           { return len(*h) }
func (h *places) Less(i, j int) bool { return (*h)[i].compare((*h)[j]) < 0 }
func (h *places) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *places) Push(p any)         { *h = append(*h, p.(place)) } //nolint:forcetypeassert // only observe pushes
func (h *places) Pop() any           { *h = (*h)[:len(*h)-1]; return nil }

// observe takes note of a message in the first pass.
func (q *queueState) observe(m *Kept) {
	switch {
	case m.State != Processed && q.stored[m.EventID()]:
	case m.State == Retrying:
		if q.retrying++; m.Failed && m.Due.After(q.now.Add(q.Selection.Grace)) && len(q.postponed) < maxRemembered {
			q.postponed[m.place()] = true
		}
	case m.State == Queued && q.head[m.EventID()]:
	case m.State == Queued && q.unattended():
		heap.Push(&q.newest, m.place())
		if len(q.newest) > q.unseen()+1 {
			heap.Pop(&q.newest)
		}
	case m.State != Processed || m.claimed.Before(m.LocalAt.Add(-maxSkew)): // an earlier copy has made the claim
	case m.claimed.Before(q.now.Add(-q.Selection.Grace)):
		q.newestHandled = times.Later(q.newestHandled, m.LocalAt)
	case q.oldestRecent.IsZero() || m.LocalAt.Before(q.oldestRecent):
		q.oldestRecent = m.LocalAt
	}
}

// decide sets the limit, after the first pass.
func (q *queueState) decide(ctx context.Context) error {
	if err := q.noteHanging(ctx); err != nil {
		return err
	}
	if lost, err := q.retriesLost(ctx); err != nil {
		return err
	} else if !lost {
		clear(q.postponed)
	}

	var d dlq.Depth
	if q.depth != nil {
		d = *q.depth
	}
	delayed := max(0, int64(d.Retrying+d.Scheduled)+q.outbox.Waiting()+q.outbox.Aside-q.retrying)
	q.spare = int64(d.Dead)

	switch {
	case q.Subscription == nil && (q.depth == nil || d.RetriesUnknown):
		q.doubt = "they may wait for a retry, which cannot be counted: set KeepSent in the consumer's service"
	case q.unattended():
		q.spare += delayed
		q.doubt = "its queue has " + advice.Plural(d.Waiting, "message") + ": start the consumer, and compare again"
		if len(q.newest) > q.unseen() {
			q.limit = q.newest[0]
			q.nameless = q.unseen() > 0 && q.LastReplay().UnixMicro() > q.limit.micros // copies of old ones are among them
		}
	case q.stopped != "":
		q.doubt = q.stopped + ", and it may have prefetched them: compare again when the consumer runs"
	case q.Site.Restore.Phase != recovery.Done:
		q.doubt = "its database is being recovered, and it may have prefetched them: compare again after the recovery"
	default:
		switch {
		case q.Subscription == nil: // its retries leave no receipt, and come back at the end of the queue
			q.spare += delayed + int64(d.Waiting)
		case !q.LastReplay().IsZero() || q.Site.Restore.ID != 0:
			q.spare += q.outbox.Replayed + q.outbox.Aside + max(0, q.outbox.Others-q.retrying)
		default:
			q.spare += q.outbox.Aside
		}

		return q.decideRunning(ctx)
	}

	return nil
}

// noteHanging sets stopped if a handler hangs. It holds its message for any time, while later ones are processed.
func (q *queueState) noteHanging(ctx context.Context) error {
	if q.stopped != "" {
		return nil
	}

	report, err := q.Site.report(ctx)
	for _, in := range report.Instances {
		for _, stall := range in.Stalls {
			if stall.Part == history.Handlers && stall.Consumer == q.Consumer {
				q.stopped = "a handler hangs in " + in.Process
			}
		}
	}

	return err
}

// report returns the history of the site's inbox, if it keeps one. Its consumers share a read for a second.
func (at *Site) report(ctx context.Context) (history.Report, error) {
	if time.Since(at.historyRead) > time.Second {
		report, err := history.Read(ctx, inboxlink.Of(at.Inbox).History, history.Hour)
		if err != nil && !errors.Is(err, history.ErrNoStore) {
			return report, err
		}
		at.history = report
		at.historyRead = time.Now()
	}

	return at.history, nil
}

// retriesLost reports that no queue has the postponed messages. It counts again, because they may have failed since the
// first count, and several times, because a long delay passes through the consumer between two retry queues. If the
// queues have some messages, but too few, it only makes a note: a busy consumer may have prefetched the others.
func (q *queueState) retriesLost(ctx context.Context) (lost bool, err error) {
	const counts, apart = 4, 300 * time.Millisecond

	if q.Traits.DatabaseQueues { // a retry that was stored after the table was read is in no queue of the broker
		return false, nil
	}
	if len(q.postponed) == 0 || q.stopped != "" && !q.unattended() || q.requeued.After(q.now.Add(-q.Selection.Grace)) {
		return false, nil
	}

	var most int64
	again := &queueState{Comparison: q.Comparison}
	for range counts {
		again.count(ctx)
		d := again.depth
		if d == nil || d.RetriesUnknown {
			return false, nil
		}
		n, err := q.Site.Store.Queued(ctx, q.Queue)
		most = max(most, int64(d.Waiting+d.Scheduled+d.Retrying+d.Dead)+n.Waiting()+n.Aside)
		if err != nil || most >= int64(len(q.postponed)) {
			return false, err
		}
		if err := backoff.Sleep(ctx, apart); err != nil {
			return false, err
		}
	}

	if most > 0 {
		q.Notef("%d messages wait for a retry, but its queues have only %d: the others are prefetched or lost, and a lost "+
			"one counts as missing only after it is due; if the broker lost its queues: %s",
			len(q.postponed), most, advice.Recover.Flags("--lost-broker").Why())
	}

	return most == 0, nil
}

func (q *queueState) decideRunning(ctx context.Context) error {
	slack, idle := q.Selection.Grace/10, q.now.Add(-q.Selection.Grace) // slack: a relay notes the time after it has published
	limit := q.newestHandled.Add(-slack)
	q.doubt = fmt.Sprintf("the consumer may not have reached them yet: compare again %s after it has caught up",
		q.Selection.Grace)

	switch {
	case !q.oldestRecent.IsZero():
		limit = q.oldestRecent.Add(-slack)
	case q.depth == nil:
		q.doubt += "; " + q.why
	case q.depth.Waiting == 0 && idle.After(q.requeued):
		stats, err := q.Site.Inbox.Stats(ctx, q.Consumer) // it may be busy with messages that are not compared
		if err != nil {
			return err
		}
		if stats.Newest.Before(idle) {
			limit = idle
		}
	}
	if q.depth != nil && q.depth.Waiting == 0 {
		q.doubt = fmt.Sprintf("the queue is empty, so they are prefetched or lost: compare again in %s", q.Selection.Grace)
	}
	limit = times.Earlier(limit, idle)

	if limit.After(q.requeued) {
		q.limit = place{micros: limit.UnixMicro()}
	}

	return nil
}

// classify tells missing messages from queued ones, in the second pass.
func (q *queueState) classify(m *Kept, counts bool) {
	switch {
	case m.State == Retrying && q.postponed[m.place()]:
		m.State = Missing
	case m.State == Queued && q.stored[m.EventID()]:
	case m.State != Queued || q.head[m.EventID()] || m.place().compare(q.limit) > 0:
	case m.Failed && q.depth == nil:
		q.doubt = "some have failed and may be uncollected dead letters, and " + q.why
	case q.rule == nil && !q.DerivedFor(m):
		q.doubt = "the consumer's key func ran before KeepSent was set, so their claims cannot be found: " +
			"check their effects in its database"
	case q.spare == 0 && !q.nameless:
		m.State = Missing
	case counts:
		q.suspects++
	}
}

// unnamed is how many of the queued ones are missing at least.
func (q *queueState) unnamed() int64 { return max(0, q.suspects-q.spare) }

// reason says why messages count as queued.
func (q *queueState) reason() advice.Text {
	switch {
	case q.suspects == 0:
		return advice.Prose(q.doubt)
	case q.depth != nil && q.depth.Dead > 0:
		return advice.Textf("it has %s: %s",
			advice.Plural(q.depth.Dead, "uncollected dead letter"), advice.CollectAll.With(q.depth.DeadLetterQueue))
	case q.spare == 0:
		return advice.Prose("its queue may have replayed messages: compare again when they are processed")
	}

	return advice.Prose("retries or replayed messages are on their way: compare again when they are processed")
}
