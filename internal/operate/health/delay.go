package health

import (
	"cmp"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/operate/queues"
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

// judgeDelay sets how long a new message would wait: the depth of the queue over the rate of its consumer.
func judgeDelay(q *queues.Queue, p past) {
	d := &q.Delay
	d.Limit, d.Waiting = cmp.Or(q.Backlog.MaxDelay, DefaultMaxDelay), q.Backlog.Waiting
	if q.Broker != nil {
		d.Waiting = int64(q.Broker.Waiting)
	}
	if d.Known = q.State == dlq.Runs && (q.Broker != nil || q.Backlog.Current); !d.Known || d.Waiting == 0 {
		return
	}

	since := q.Backlog.Since
	if q.Backlog.Current && (since.IsZero() || p.now.Sub(since) < measuredAfter) {
		d.Value = p.now.Sub(cmp.Or(since, p.now)) // the oldest message is hardly older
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
			q.Delay = queues.Delay{}
			judgeDelay(q, p)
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
