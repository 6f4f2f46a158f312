package inbox

import "github.com/sekali-mq/sekali/middleware/inbox/driver"

// compare says what a committed claim means for this copy of the message.
func (r *run) compare() (Outcome, error) {
	cause := conflict(r.claim, r.record)
	switch {
	case !r.record.Found:
		return Failed, &Error{Op: "claim", Claim: r.claim, Class: driver.Config, Err: errContradiction}
	case r.record.Split():
		cause = ErrSplit
	case cause == nil:
		return Duplicate, nil
	}
	return Conflict, &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: cause}
}
