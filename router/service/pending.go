package service

import (
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// NotYet is what a handler returns for a message that is fine, but early: a payment that has come before its order, or that
// is not settled yet. err says what is missing, and may be nil. The run is rolled back, and the message runs again after the
// delay at the latest, which is at least 100 ms. Meanwhile it is pending. That costs no attempt, is no failure for operators,
// and bypasses Watermill's Retry and PoisonQueue.
//
// A pending message does not block its lane. Later messages pass it, and it runs again as soon as one of them has committed,
// before the next one. Several pending messages run in the order of their arrival, and one commit repeats at most the 32
// oldest. But they wait, as the whole lane does, while another message of the lane is retried or is a dead letter.
//
// The message is given up when the time of its retry schedule has passed since its first run, by default after 3 h 25 min.
// [Options.MaxAttempts] changes that time. It then goes to its failure handler, see [Topic.OnFailure], or becomes a dead letter
// that holds no lane. But what it needs may still be in the queue. So a run that is more than a minute late, as after an
// outage, gets another minute. And while the broker counts a backlog, the message waits for up to the same time again, and
// for at least an hour.
//
// In a [HandleCall], the call's Config still decides whether the request may be repeated. So wrap calls.NotMade if the
// handler has only asked for a status.
func NotYet(err error, after time.Duration) error {
	if err == nil { // nil would commit the message
		return inbox.RetryAfter(txn.ErrNotYet, after)
	}

	return inbox.RetryAfter(fmt.Errorf("%w: %w", txn.ErrNotYet, err), after)
}
