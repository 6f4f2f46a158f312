package waiting

import (
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	recovering = "The database is being recovered after a restore, and the message waits until that has ended."
	withheld   = "The database may be a copy, so the message is withheld until an operator decides about that."
)

// NeedsLaterMessage is the advice for a lane that a failed message blocks.
const NeedsLaterMessage = "Later messages of a lane wait for a failed one. If it needs one of them, as a payment needs its " +
	"order, let its handler return service.NotYet."

// ShowsBlockedLane reports whether the retry has failed and blocks others, or waits behind a dead letter.
func (r Retry) ShowsBlockedLane() bool {
	return r.Letter != nil || r.Blocks > 0 && r.failed && r.PendingUntil.IsZero()
}

// Why says what the retry waits for, in whole sentences without names or times.
func (r Retry) Why() string {
	why := r.whyByState()
	if r.ShowsBlockedLane() {
		why += " " + NeedsLaterMessage
	}
	if r.Paused && r.State != Running {
		why += " Its consumer is paused, so it does not run until someone resumes the consumer."
	}

	return why
}

func (r Retry) whyByState() string {
	switch {
	case r.State == Withheld:
		return withheld
	case r.Letter != nil:
		return "It waits behind a dead letter of its lane, and runs after that letter is redriven successfully or discarded."
	case r.State == Behind:
		return "It waits behind an earlier message of its lane, and runs when the earlier messages are done."
	case r.State == Pending:
		return "It has not failed: its handler has returned NotYet. It runs again after its delay, or when a message of its " +
			"lane has committed."
	case r.State == Running:
		return "An instance of its consumer has taken it, and runs it now."
	case r.State == Recovering:
		return recovering
	case r.State == Due:
		return "It is due, and runs as soon as an instance of its consumer takes it."
	case r.failed:
		return "Its last run failed, so it waits until its backoff ends."
	}

	return "It has not failed: it waits for its own due time."
}

// Why says what the timer waits for, in whole sentences without names or times.
func (t Timer) Why() string {
	if t.State == Withheld {
		return withheld
	}
	if t.State == Recovering {
		return recovering
	}
	if t.State == Due {
		return "It is due, and is sent as soon as a relay takes it."
	}

	return "A service has scheduled it, and the relay sends it at its due time."
}

// CanRun reports whether RunRetry would make the retry due.
func (r Retry) CanRun() bool {
	return r.State == Scheduled && r.failed || r.State == Pending && r.Front == nil
}

// CanRun reports whether RunTimer would make the timer due.
func (t Timer) CanRun() bool { return t.State == Scheduled }

// CanCancel reports whether CancelTimer would delete the timer.
func (t Timer) CanCancel() bool { return !t.numbered }

// refusal says why the retry must not run now. It is nil for a retry that is due or runs already.
func (r Retry) refusal() error {
	switch {
	case r.Letter != nil:
		return system.Refusef("message %s waits behind dead letter %s of its lane, and must not pass it: see what that "+
			"letter needs with %s", r.Ref, r.Letter, advice.DLQShow.ID(r.Letter.String()))
	case r.Front != nil && (r.State == Behind || r.State == Pending):
		return system.Refusef("message %s waits behind message %s of its lane, and must not pass it: see %s",
			r.Ref, r.Front.Ref, advice.RetriesShow.ID(r.Front.Ref.String()))
	case r.State == Behind:
		return system.Refusef("message %s waits for the earlier messages of its lane, and must not pass them", r.Ref)
	case r.State == Recovering:
		return refuseDuringRecovery("retry", r.Ref)
	case r.State == Scheduled && !r.failed:
		return system.Refusef("message %s has not failed, but waits for its own due time: "+
			"an earlier run would only use up an attempt", r.Ref)
	}

	return nil
}

func refuseDuringRecovery(noun string, ref Ref) error {
	return system.Refusef("%s %s cannot run while its database is being recovered after a restore: finish that with %s",
		noun, ref, advice.Recover)
}

func (d *database) refuseWithheld(noun string, ref Ref) error {
	return system.Refusef("%s %s is withheld: %s", noun, ref, d.finding.Advice(d.label))
}
