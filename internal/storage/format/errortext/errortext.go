// Package errortext has the phrases by which Sekali recognises its own errors once only their text is left: in the
// headers of a retry or a dead letter, and in the reason of a redrive run. Other releases write and read these texts,
// so the phrases must not change. Code that has the error value uses errors.Is.
package errortext

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// The texts of errors that are recognised in a Failure.
const (
	Uncertain = "it is not known whether the call took effect"
	InFlight  = "an earlier request for this message can still take effect"
	Conflict  = "key was processed before with other content: the producer used one key for two messages"
	OtherType = "the message type differs"
	Unordered = "the message cannot be put in order"
	Split     = "claim was committed without its writes: a handler ended the claim's transaction; " +
		"find out what it wrote before you redrive"
)

// ErrUncertain is calls.ErrUncertain, for the packages below calls.
var ErrUncertain = errors.New(Uncertain)

const earlierMark = "; earlier error: "

// Failure is the stored error of a message: the last error of a retry, or the reason of a dead letter.
type Failure string

// Uncertain reports whether the error was calls.ErrUncertain.
func (f Failure) Uncertain() bool { return strings.Contains(string(f), Uncertain) }

// Conflict reports whether the error was inbox.ErrConflict.
func (f Failure) Conflict() bool { return strings.Contains(string(f), Conflict) }

// OtherType reports whether the error was a conflict between two message types.
func (f Failure) OtherType() bool { return strings.Contains(string(f), Conflict+": "+OtherType) }

// Split reports whether the error was inbox.ErrSplit.
func (f Failure) Split() bool { return strings.Contains(string(f), Split) }

// Cause returns the error that WithCause has added, or else the whole failure. It is empty if the call only waited for
// a request in flight.
func (f Failure) Cause() string {
	cause := string(f)
	if _, after, ok := strings.Cut(cause, earlierMark); ok {
		cause = after
	}

	if strings.Contains(cause, InFlight) {
		return ""
	}
	return cause
}

var handled = regexp.MustCompile(`^(gave up after [^:]+: )?handle [^ "]+/"(?:[^"\\]|\\.)*": `)

// WithoutClaim returns the failure without the consumer and the key, which the middleware puts before an error.
func (f Failure) WithoutClaim() string { return handled.ReplaceAllString(string(f), "$1") }

// BlockedLane follows the number of attempts of a message that later ones have waited for. It has no colon.
const BlockedLane = ", while later messages of its lane waited (if it needs one of them, return service.NotYet)"

var gaveUp = regexp.MustCompile(`^gave up after [^:]+: `)

// WithoutAttempts returns the failure without "gave up after", which says how often a message ran, and not why it failed.
func (f Failure) WithoutAttempts() string { return gaveUp.ReplaceAllString(string(f), "") }

// OfHandler returns the failure as the handler has returned it: WithoutClaim, and WithoutAttempts.
func (f Failure) OfHandler() string { return Failure(f.WithoutClaim()).WithoutAttempts() }

// Headline returns the first line of OfHandler.
func (f Failure) Headline() string {
	line, _, _ := strings.Cut(f.OfHandler(), "\n")
	return line
}

// Immediate reports whether the failure is a handler's error as its run has returned it. A consumer that has used up
// its retries puts "gave up after" before that.
func (f Failure) Immediate() bool {
	m := handled.FindStringSubmatch(string(f))
	return m != nil && m[1] == ""
}

// HasOwnFix recognises Sekali's own permanent errors for which neither the handler nor the content is to blame. Some
// say themselves when a redrive helps, as the error of an expired Celery task does.
func (f Failure) HasOwnFix() bool {
	isOfClaim := f.Conflict() || f.Uncertain() || f.Split()
	return isOfClaim || strings.Contains(string(f), Unordered) || strings.Contains(string(f), "or redrive it")
}

// stack matches the stack after a panic, also in the words of Watermill's Recoverer, and without its numbers.
var stack = regexp.MustCompile(`(?s)(?:, stacktrace:)?\s+goroutine (?:\d+|#) \[.*`)

// WithoutStack returns the failure without the stack of a panic.
func (f Failure) WithoutStack() string { return stack.ReplaceAllString(string(f), "") }

// WithCause adds the error of an earlier attempt to err, unless cause is empty.
func WithCause(err error, cause string) error {
	if cause == "" {
		return err
	}
	return fmt.Errorf("%w%s%s", err, earlierMark, cause)
}
