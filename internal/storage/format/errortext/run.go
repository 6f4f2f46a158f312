package errortext

import (
	"errors"
	"fmt"
	"strings"
)

// The texts of errors that are recognised at the end of a RunReason.
const (
	RunPaused      = "the run is paused: find out why its letters come back, then resume it"
	RunUnconfirmed = "letters stay in sending, because the broker did not confirm them: " +
		"resume the run when it is available; look for letters without a key first, then reopen, park or discard them"
)

const quoteMark = ", the last one with: "

// RunReason is the stored text of the error that has paused a redrive run.
type RunReason string

// RampFailure returns the error of a ramp whose letters came back. It quotes the last error of the handler, and wraps
// paused, whose text is RunPaused.
func RampFailure(back, tried int, handlerError string, paused error) error {
	return fmt.Errorf("%d of %d letters came back%s%s: %w", back, tried, quoteMark, handlerError, paused)
}

// Err returns the reason as an error. It wraps paused or unconfirmed if it ends with RunPaused or RunUnconfirmed.
func (r RunReason) Err(paused, unconfirmed error) error {
	if before, ok := strings.CutSuffix(string(r), RunPaused); ok {
		return fmt.Errorf("%s%w", before, paused)
	}
	if before, ok := strings.CutSuffix(string(r), RunUnconfirmed); ok {
		return fmt.Errorf("%s%w", before, unconfirmed)
	}
	return errors.New(string(r))
}

// WithoutAdvice returns the reason without RunPaused, for tools that give advice of their own.
func (r RunReason) WithoutAdvice() string { return strings.TrimSuffix(string(r), ": "+RunPaused) }

// WithoutQuote cuts the reason of a RampFailure off before the handler's error, which can have personal data.
func (r RunReason) WithoutQuote() string {
	before, _, _ := strings.Cut(string(r), quoteMark)
	return before
}
