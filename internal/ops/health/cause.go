package health

import (
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// MainError returns the error that best explains why a queue's messages fail, or nil. That is the most frequent one,
// unless it has ended, and another has followed: an outage that is over must not hide one that goes on.
func MainError(q queues.Queue) *history.Failure {
	main := mostFrequentError(q)
	if main == nil || q.LastError == nil || q.History == nil {
		return main
	}

	goesOn := func(f history.Failure) bool { return q.LastError.Last.Sub(f.Last) < RecoveredAfter }
	if goesOn(*main) {
		return main
	}

	count := int64(FailingMessages - 1) // fewer failures may be bad luck
	for i, f := range q.History.Errors {
		if goesOn(f) && f.Count > count {
			main = &q.History.Errors[i]
			count = f.Count
		}
	}

	return main
}

// mostFrequentError takes the error from the stored retries, unless most failed messages are not among them.
func mostFrequentError(q queues.Queue) *history.Failure {
	fewWait := q.Failing != nil && q.Failing.Failed > 2*q.Retries.Count
	if len(q.Retries.Errors) > 0 && (!fewWait || q.LastError == nil) {
		return &q.Retries.Errors[0]
	}
	if q.LastError == nil || q.History == nil {
		return q.LastError
	}

	most := q.LastError
	for _, f := range q.History.Errors {
		if f.Count > most.Count && q.LastError.Last.Sub(f.Last) <= RecentWindow {
			most = &f
		}
	}

	return most
}

// causeOf returns the text of MainError. It says when the error last occurred, if it may have ended.
func causeOf(q queues.Queue, now time.Time) string {
	f := MainError(q)
	if f == nil {
		return "the log of its service has the error"
	}
	if !f.Last.IsZero() && now.Sub(f.Last) >= RecoveredAfter {
		return f.Shown() + " (last seen at " + utc(f.Last) + ")"
	}

	return f.Shown()
}

// excuseStandstills takes Failing from the consumers and endpoints that do not run. Their problem is that they stand
// still, and their rows keep the retries and errors. One that its circuit breaker has stopped keeps trying, and failing.
func (h *Health) excuseStandstills() {
	for _, all := range [][]queues.Queue{h.Queues, h.Endpoints} {
		for i, q := range all {
			if q.Down() && q.State != dlq.StoppedItself && q.State != Unused {
				all[i].Failing = nil
			}
		}
	}
}
