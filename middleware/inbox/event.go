package inbox

import (
	"errors"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// measures are what the hook Done learns about a run, beside its outcome.
type measures struct {
	called  time.Time     // when the handler started; zero if it did not
	took    time.Duration // how long the handler ran
	age     time.Duration // of the claim that an earlier copy has left
	wouldBe Outcome       // what mode Observe has let through; Failed if nothing
}

var errLeft = errors.New("handler panicked or left its goroutine")

// report tells the history, the log and the hook Done about the outcome of one message.
func (a *attempt) report(c Claim, out Outcome, err error) {
	if panicking := out == Failed && err == nil; panicking {
		err = errLeft
		a.measured.took = time.Since(a.measured.called)
	}

	config := &a.inbox.config
	a.count(c, out, err)
	if out == Duplicate && config.Logger.Enabled(a.caller, slog.LevelDebug) {
		config.Logger.DebugContext(a.caller, "skipped a message that was processed before", identity.LogAttrs(c)...)
	}
	if config.Hooks.Done != nil {
		config.Hooks.Done(a.caller, a.event(c, out, err))
	}
}

func (a *attempt) event(c Claim, out Outcome, err error) Event {
	m := a.measured
	elapsed := time.Since(a.began)
	e := Event{
		Claim: c, Outcome: out, WouldBe: out, Err: err,
		Attempt: Attempt(a.caller), Redelivered: inbound.From(a.caller).Arrived().Redelivered,
		Duration: elapsed, Wait: elapsed, Handler: m.took, Age: m.age,
	}

	if !m.called.IsZero() {
		e.Wait = m.called.Sub(a.began)
	}
	if out == Processed && m.wouldBe != Failed {
		e.WouldBe = m.wouldBe
	}
	return e
}
