package health

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The thresholds of Problems. The comment of cmd/sekali summarises the rules. After an hour, counts are kept by the
// quarter hour, so a short burst then weighs less.
const (
	// FailingShare of the latest messages must have failed, and FailingMessages of them at least.
	FailingShare    = 0.1
	FailingMessages = 3
	// RecentWindow is how far "the latest messages" reach back, and how long fewer than FailingMessages may fail.
	RecentWindow = 5 * time.Minute
	// RecoveredAfter is how long no attempt must have failed, once nothing waits for a retry.
	RecoveredAfter = time.Minute
	// BlindRetries is how many messages must wait for a retry if their share is not known.
	BlindRetries = 10
	// MaxOutboxDelay is how long a message may wait for a relay that runs.
	MaxOutboxDelay = 5 * time.Minute
	// MaxSetback replaces MaxOutboxDelay if the relay reports an error.
	MaxSetback = time.Minute
)

// past is the history of one consumer, by its database's clock.
type past struct {
	now  time.Time
	hour history.Consumer
	// day is read only if the hour does not suffice.
	day func() history.Consumer
}

// since returns the buckets that overlap the last d.
func (p past) since(d time.Duration) []history.Bucket {
	from := p.now.Add(-d).Truncate(history.Hour.Step())
	return slices.DeleteFunc(slices.Clone(p.hour.Buckets), func(b history.Bucket) bool { return b.Start.Before(from) })
}

// backTo adds up buckets from the newest, until they have the first failures of n messages.
func backTo(n int64, buckets []history.Bucket) (sum history.Counts, start time.Time, found bool) {
	for _, b := range slices.Backward(buckets) {
		if sum.Add(b.Counts); sum.FirstFailed >= n {
			return sum, b.Start, true
		}
	}

	return sum, time.Time{}, false
}

// origin returns the period in which the last n messages that failed have come. If the history lacks them, start is
// zero, and sum is that of the whole day.
func (p past) origin(n int64) (sum history.Counts, start time.Time) {
	sum, start, found := backTo(n, p.hour.Buckets)
	if found {
		return sum, start
	}

	// The day is read after the hour. A recent failure that only the day has was written in between, and the start of
	// its wide bucket would make it look old.
	sum, start, _ = backTo(n, p.day().Buckets)
	if p.now.Sub(start) < time.Hour-history.Hour.Step() {
		start = time.Time{}
	}

	return sum, start
}

// substantial returns nil unless the failed messages reach FailingShare. Duplicates run no handler, so they do not count.
func substantial(failed, processed int64) *queues.Failing {
	if float64(failed) < FailingShare*float64(failed+processed) {
		return nil
	}

	return &queues.Failing{Failed: failed, Of: failed + processed}
}

// failing is the rule for KindFailing. It counts messages, not attempts. p is nil if the history is not known.
func failing(p *past, r queues.Retries) *queues.Failing {
	switch {
	case p == nil && r.Count >= BlindRetries:
		return &queues.Failing{Failed: r.Count, Partial: r.Partial}
	case p == nil:
		return nil
	}

	return cmp.Or(p.stillWaiting(r), p.failedLately(r))
}

// stillWaiting compares the messages that wait for a retry with those that were processed since they came. Time alone
// does not change that, so the end of all traffic does not.
func (p past) stillWaiting(r queues.Retries) *queues.Failing {
	if r.Count == 0 {
		return nil
	}

	sum, start := p.origin(r.Count)
	f := substantial(r.Count, sum.Processed)
	if f != nil {
		f.Partial = r.Partial
	}
	if f == nil || r.Count >= FailingMessages {
		return f
	}

	// One or two may be bad luck. They count if they keep failing, in a queue that gets hardly any messages.
	if start = cmp.Or(r.Since, start); start.IsZero() || p.now.Sub(start) < RecentWindow {
		return nil
	}
	sum, _, _ = backTo(math.MaxInt64, p.day().Buckets)

	return substantial(r.Count, sum.Processed)
}

// failedLately also sees the messages whose retries succeed, that die at once, or whose retries cannot be counted.
func (p past) failedLately(r queues.Retries) *queues.Failing {
	fails := func(f history.Failure) bool { return p.now.Sub(f.Last) < RecoveredAfter }
	if r.Known && r.Count == 0 && !slices.ContainsFunc(p.hour.Errors, fails) {
		return nil
	}

	if sum, _, found := backTo(FailingMessages, p.since(RecentWindow)); found {
		return substantial(sum.FirstFailed, sum.Processed)
	}

	return nil
}

// rateWindow is the least time over which a Rate is taken. It begins with a bucket, so it is up to a minute longer.
const rateWindow = time.Minute

func (p past) rate() queues.Rate {
	var sum history.Counts
	for _, b := range p.since(rateWindow) {
		sum.Add(b.Counts)
	}

	// On average, the counts of half a heartbeat are not written yet.
	minutes := (p.now.Sub(p.now.Add(-rateWindow).Truncate(history.Hour.Step())) - inbox.ReportEvery/2).Minutes()
	per := func(n int64) float64 { return math.Round(100*float64(n)/minutes) / 100 }

	return queues.Rate{Processed: per(sum.Processed), Duplicate: per(sum.Duplicate), Failed: per(sum.Failed)}
}
