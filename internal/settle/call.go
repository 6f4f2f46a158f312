package settle

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// outageLimit is how many new calls in a row must fail to open the circuit breaker.
	outageLimit = 5
	// The longest waits between two probes of a provider: if each leaves an uncertain call, and for Retry-After.
	costlyProbeLimit = time.Minute
	retryAfterLimit  = 5 * time.Minute
)

// callContext is a part of its Delivery, so that handlers without calls pay no allocation.
type callContext struct {
	context.Context //nolint:containedctx // it is a context

	report ctxkey.Call
}

// Value implements context.Context.
func (c *callContext) Value(key any) any {
	if key == (ctxkey.Calling{}) {
		return &c.report
	}
	return c.Context.Value(key)
}

// runContext returns the context for one more run.
func (d *Delivery) runContext() context.Context {
	if d.call.Context == nil {
		d.call.Context = d.ctx //nolint:fatcontext // restores the context
		if d.facts.Attempts+d.facts.Waits > 0 {
			last, _ := d.message.Header(letter.HeaderLastError)
			d.call.report.LastError, _ = last.(string)
		}
	}
	d.call.report = ctxkey.Call{Consumer: d.claim.Consumer, LastError: d.call.report.LastError}
	return &d.call
}

// conclude makes sure that a dead letter leaves no open call behind.
func (d *Delivery) conclude(next decision) (acknowledge bool) {
	if end := d.call.report.Conclude; end != nil {
		if next.reason = end(next.reason); next.reason == nil {
			return true
		}
	}
	return d.deadLetter(next)
}

// outage is the state of the circuit breaker for a provider.
type outage struct {
	failures  int       // of new calls in a row
	nextProbe time.Time // while it is active
}

func (o outage) active() bool { return o.failures >= outageLimit }

// countCall counts the result of a call. A failed retry may be its own fault, so it begins no outage. Only a probe ends
// an outage: other answers may be older than it.
func (b *breaker) countCall(c *ctxkey.Call, err error, retry, probe bool) {
	if !c.Answered && !c.Failed {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()

	switch {
	case b.outage.active() && !probe:
		return
	case c.Answered:
		b.outage = outage{}
	case !retry:
		b.outage.failures++
	}
	if !b.outage.active() {
		return
	}

	if b.resumed == nil {
		b.waits.Reset()
	}
	const cause = "the circuit breaker is open, because its last calls all failed; it resumes when a probe succeeds"
	why := fmt.Errorf("%s; the last error: %v", cause, err) //nolint:errorlint // the cause is that all of them fail
	b.trip(false, "consumer paused: "+cause, why, "err", err)

	asked, _ := inbox.RetryDelay(err)
	wait := max(b.waits.Next(), min(asked, retryAfterLimit))
	if c.Costly {
		wait = max(wait, min(time.Since(b.since)/2, costlyProbeLimit))
	}
	b.outage.nextProbe = time.Now().Add(wait)
}

// probeWait returns the wait before a probe. During an outage, a probe that did not reach the provider, such as a
// duplicate, does not delay the next one. The caller holds mu.
func (b *breaker) probeWait() time.Duration {
	if b.outage.active() {
		return max(0, time.Until(b.outage.nextProbe))
	}

	if b.successesAtProbe != b.successes { // the backoff restarts only after a success
		b.successesAtProbe = b.successes
		b.waits.Reset()
	}
	return b.waits.Next()
}
