package health

import (
	"cmp"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// DefaultMaxDelay is the default of router.HandlerConfig.MaxDelay.
	DefaultMaxDelay = 5 * time.Minute
	// measuredAfter is how long a backlog must last until the consumer's rate shows its capacity, not the arrival rate.
	measuredAfter = 45 * time.Second
	// stuckAfter is how long a backlog must last without a delivery until its age counts as the delay.
	stuckAfter = 2 * time.Minute
	// longestDelay keeps an estimate within a time.Duration.
	longestDelay = 365 * 24 * time.Hour
)

// judgeDelay sets the delay of a queue. The messages that instances have prefetched wait like those in the broker, but
// running messages do not wait at all.
func judgeDelay(q *queues.Queue, p past) {
	unacked := q.Unacked()
	if arrived := p.now.Add(-unacked.Age); unacked.Waiting > 0 && (q.Backlog.Since.IsZero() || arrived.Before(q.Backlog.Since)) {
		q.Backlog.Since = arrived
	}

	judgeDelaySince(q, p, unacked)
}

// judgeDelaySince judges a backlog that began at Backlog.Since. The delay is the estimate for a new message, or else the
// age of the oldest prefetched one: a slow lane hardly shows in the rate while other lanes are fast.
func judgeDelaySince(q *queues.Queue, p past, unacked queues.Unacked) {
	depth := q.Backlog.Waiting
	if q.Broker != nil {
		depth = int64(q.Broker.Waiting)
	}
	hasDepth := q.Broker != nil || q.Backlog.Current
	unacked.Count = unacked.Waiting

	q.Delay = queues.Delay{
		Known:   q.State == dlq.Runs && (hasDepth || unacked.Waiting > 0),
		Limit:   cmp.Or(q.Backlog.MaxDelay, DefaultMaxDelay),
		Waiting: unacked.AddTo(depth),
		Partial: unacked.Partial || !hasDepth,
	}
	d := &q.Delay
	if !d.Known || d.Waiting == 0 {
		return
	}

	estimateDelay(q, p)
	if unacked.Waiting > 0 {
		age := min(unacked.Age, p.now.Sub(q.Backlog.Since))
		d.Value = max(d.Value, age)
		d.Behind = d.Behind || d.Limit > 0 && age > d.Limit
	}
}

// estimateDelay sets how long a new message would wait: the waiting messages over the rate of their consumer.
func estimateDelay(q *queues.Queue, p past) {
	d := &q.Delay
	since := q.Backlog.Since
	if isNew := since.IsZero() && q.Backlog.Current || p.now.Sub(since) < measuredAfter; isNew {
		d.Value = p.now.Sub(cmp.Or(since, p.now)) // the oldest message is hardly older
		d.Unmeasured = true
		return
	}

	if d.PerMinute = p.throughput(since); d.PerMinute > 0 {
		d.Value = time.Duration(min(float64(d.Waiting)/d.PerMinute*float64(time.Minute), float64(longestDelay)))
	} else if d.Known = !since.IsZero(); d.Known {
		d.Value = p.now.Sub(since)
	}
	if !since.IsZero() && p.now.Sub(since) > stuckAfter && len(p.since(p.now.Sub(since)-history.Hour.Step())) == 0 {
		// The counts of the backlog's first minute may precede it, and its first message came before the sample.
		d.Value = max(d.Value, p.now.Sub(since)+history.SampleEvery)
	}
	d.Behind = q.Backlog.Current && d.Exceeded()
}

// discountPause judges the delay again if an operator has resumed the consumer during its backlog, as in a rebuild.
// The pause would dilute its rate.
func discountPause(q *queues.Queue, p past, actions []driver.Action) {
	for _, a := range actions {
		if a.Action == audit.ActionResume && a.Consumer == q.Consumer && a.At.After(q.Backlog.Since) {
			q.Backlog.Since = a.At
			judgeDelaySince(q, p, q.Unacked())
		}
	}
}

// throughput returns the deliveries per minute since a backlog began, which may be unknown. It takes the shortest recent
// period that has any.
func (p past) throughput(backlogSince time.Time) float64 {
	for window := measuredAfter; window <= RecentWindow; window += time.Minute {
		from := times.Later(p.now.Add(-window).Truncate(history.Hour.Step()), backlogSince)

		var n int64
		for _, b := range p.since(p.now.Sub(from)) {
			n += b.Processed + b.Duplicate + b.Failed
		}
		if n > 0 {
			return float64(n) / (p.now.Sub(from) - history.Every/2).Minutes() // the latest counts are not written yet
		}
	}

	return 0
}
