package errortext

import (
	"errors"
	"testing"
)

func TestFailuresKeepTheirReleasedText(t *testing.T) {
	const (
		uncertain = `call mails/"1": it is not known whether the call took effect: ask the other service`
		inFlight  = `call mails/"1": an earlier request for this message can still take effect until noon`
		split     = "claim was committed without its writes: a handler ended the claim's transaction; " +
			"find out what it wrote before you redrive"
	)
	type facts struct {
		uncertain, split bool
		cause            string
	}

	for stored, want := range map[Failure]facts{
		"":       {},
		"EOF":    {cause: "EOF"},
		split:    {split: true, cause: split},
		inFlight: {},

		inFlight + "; earlier error: EOF":  {cause: "EOF"},
		uncertain + "; earlier error: EOF": {uncertain: true, cause: "EOF"},
	} {
		if got := (facts{stored.Uncertain(), stored.Split(), stored.Cause()}); got != want {
			t.Errorf("read %q as %+v, want %+v", stored, got, want)
		}
	}

	err := errors.New(inFlight)
	for cause, want := range map[string]string{"": inFlight, "EOF": inFlight + "; earlier error: EOF"} {
		if got := WithCause(err, cause); got.Error() != want || !errors.Is(got, err) {
			t.Errorf("wrote %q, want %q", got, want)
		}
	}
}

func TestRunReasonsKeepTheirReleasedText(t *testing.T) {
	const (
		advice = ": the run is paused: find out why its letters come back, then resume it"
		ramp   = "2 of 10 letters came back, the last one with: EOF"
		inARow = "20 letters in a row came back"
		outage = "EOF: letters stay in sending, because the broker did not confirm them: resume the run when it is " +
			"available; look for letters without a key first, then reopen, park or discard them"
	)
	paused, unconfirmed := errors.New(RunPaused), errors.New(RunUnconfirmed)
	if err := RampFailure(2, 10, "EOF", paused); err.Error() != ramp+advice || !errors.Is(err, paused) {
		t.Errorf("wrote %q", err)
	}

	for stored, want := range map[RunReason]struct {
		wraps                       error
		withoutAdvice, withoutQuote string
	}{
		ramp + advice:   {paused, ramp, "2 of 10 letters came back"},
		inARow + advice: {paused, inARow, inARow + advice},
		outage:          {unconfirmed, outage, outage},
		"EOF":           {nil, "EOF", "EOF"},
	} {
		err := stored.Err(paused, unconfirmed)
		if err.Error() != string(stored) || !errors.Is(errors.Unwrap(err), want.wraps) {
			t.Errorf("read %q as %q, which wraps %v", stored, err, errors.Unwrap(err))
		}
		if stored.WithoutAdvice() != want.withoutAdvice || stored.WithoutQuote() != want.withoutQuote {
			t.Errorf("shortened %q to %q and %q", stored, stored.WithoutAdvice(), stored.WithoutQuote())
		}
	}
}

func TestTheClaimIsAlsoLeftOutAfterTheLastAttempt(t *testing.T) {
	got := Failure(`gave up after 3 attempts: handle stock/"k": no lamp`).WithoutClaim()
	if got != "gave up after 3 attempts: no lamp" {
		t.Errorf("got %q", got)
	}
}
