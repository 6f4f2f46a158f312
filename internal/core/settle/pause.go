package settle

import "errors"

// admit waits until the delivery may run. probe says that the run tests a paused consumer.
func (d *Delivery) admit() (probe bool, err error) {
	if d.facts.Attempts+d.facts.Waits > 0 {
		return d.breaker.admitRetry(d.ctx, &d.pauseDeadline)
	}

	return d.breaker.admit(d.ctx, &d.pauseDeadline)
}

// decideWithoutRun decides about a delivery whose wait in admit has ended with err.
func (d *Delivery) decideWithoutRun(err error) decision {
	delays := d.config.Policy.Delays
	if errors.Is(err, errMaxPause) && len(delays) > 0 { // a requeue would count towards the broker's delivery limit
		return decision{action: delay, wait: delays[0], reason: err}
	}

	return decision{action: requeue, reason: err}
}
