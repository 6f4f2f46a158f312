package settle

import (
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// earlyBy is the rest of the backoff while a retry runs early, as the probe of its lane. Otherwise it is not positive.
func (d *Delivery) earlyBy() time.Duration {
	if s := d.in.Settlement; s != nil {
		return time.Until(s.Due)
	}

	return 0
}

// onlyBacksOff reports that nothing but a delay of the policy would put off the next run after err. Calls have probes of
// their own, and each may cost a request.
func (d *Delivery) onlyBacksOff(err error) bool {
	_, wanted := inbox.RetryDelay(err)
	return !wanted && d.call == nil
}

// failedEarly reports that a probe has failed in a way that a later attempt may not.
func (d *Delivery) failedEarly(r runResult, next decision) bool {
	leaves := next.action == delay || next.action == deadLetter
	if !leaves || d.earlyBy() <= 0 {
		return false
	}

	hopeless := r.outcome == inbox.Conflict || inbox.ClassOf(r.err) == driver.Permanent

	return !hopeless && d.onlyBacksOff(r.err)
}

// spare decides about a would-be dead letter while the breaker is open.
//
// The retry of a lane's message hides the messages behind it, which might close the breaker. So it does become a dead
// letter if no new message is left to probe with. The breaker still limits the rate of these letters.
func (d *Delivery) spare(r runResult, letter decision) decision {
	if s := d.in.Settlement; s != nil && s.BlocksAll != nil && s.BlocksAll() {
		return letter
	}

	next := d.config.Policy.whileTripped(r, letter)
	if d.in.Arrived().Lane == "" || d.config.Ordered {
		return next
	}

	next.mayProbe = d.call == nil
	if rest := d.earlyBy(); rest > 0 {
		next.wait = rest
	} else if r.waits == 0 {
		next.wait = min(next.wait, probeLimit)
	}

	return next
}
