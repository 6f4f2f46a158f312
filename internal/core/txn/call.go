package txn

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Call is what one run did about its request to another service. Package calls returns it in a CallError. A run that
// succeeds or panics has no error, so the Scope of its handler has the Call, too.
type Call interface {
	// Result is final when the run has ended.
	Result() CallResult
	// ClaimedAt is when the run found that the call's message had no claim, by the database's clock.
	ClaimedAt() time.Time
	// Conclude ends a call that is still open before its message becomes a dead letter. It returns the reason for the
	// letter, or nil if it has found and committed the answer.
	Conclude(reason error) error
	// Instead ends a concluded call that is not uncertain: fn runs in the transaction of the claim, in place of an answer.
	// committed is false if fn has skipped the message.
	Instead(fn func(ctx context.Context) error) (committed bool, err error)
}

// CallResult is what the circuit breaker and the retry policy need to know of a Call.
type CallResult struct {
	Answered  bool          // the provider answered
	Failed    bool          // it was asked, and failed
	Costly    bool          // the failure will need an operator
	Uncertain bool          // Conclude has left the call to an operator
	Throttled time.Duration // spent waiting for the rate limit
	LastError string        // of the message's last failed request, in this run or an earlier one
}

// CallError is the cause in the *driver.Error of a run that had a Call.
type CallError struct {
	Call Call
	Err  error
}

func (e *CallError) Error() string { return e.Err.Error() }
func (e *CallError) Unwrap() error { return e.Err }

// CallOf returns the Call of the run that returned err, or nil. That of a run inside of its handler does not count.
func CallOf(err error) Call {
	if e, ok := errors.AsType[*driver.Error](err); ok {
		if cause, ok := e.Err.(*CallError); ok { //nolint:errorlint // only the direct cause
			return cause.Call
		}
	}
	return nil
}

// ErrNotDue means that a message asks to run later. That says nothing about the provider of a call.
var ErrNotDue = errors.New("not due")

// ErrNotYet is in the chain of the errors of service.NotYet.
var ErrNotYet = errors.New("not yet")

// EchoError is the refusal of a message that its own publisher would skip as a duplicate. That is a mistake in the program,
// and says nothing about the handled message.
type EchoError struct{ Err error }

func (e EchoError) Error() string { return e.Err.Error() }
func (e EchoError) Unwrap() error { return e.Err }

// ErrCodecUnavailable means that a codec lacks something outside the message, such as its schema registry. That says
// nothing about the message, or about the provider of a call.
var ErrCodecUnavailable = errors.New("the codec is unavailable")
