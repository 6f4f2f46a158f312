package broker

import (
	"errors"
	"fmt"
)

// Result says what became of a published message.
type Result uint8

const (
	// Unknown: it may be in its queues. This is the result of every error that names no other. Sekali sends the
	// message again if its consumer can recognise the copy.
	Unknown Result = iota
	// Confirmed: the error is nil.
	Confirmed
	// Refused: the broker has answered that it does not take this message, and would do so again. The outbox sets the
	// message aside for an operator.
	Refused
	// NotSent: it is certainly in no queue, because the broker could not be reached. Sekali waits for the broker.
	NotSent
)

var (
	// ErrFull is a refusal that passes by itself, so the outbox keeps trying. Other queues of the topic may have the
	// message.
	ErrFull = Refused.Errorf("a queue is full or unavailable")
	// ErrNoRoute is a refusal because no queue takes the message yet, or its topic does not exist. A consumer that
	// starts later may change that, so the outbox keeps trying. The message must be in no queue.
	ErrNoRoute = Refused.Errorf("no queue takes the message")
	// ErrClosed says that trying again is of no use. Wrap it in an error that is NotSent, or Unknown.
	ErrClosed = errors.New("closed")
)

// Errorf is fmt.Errorf for an error with this result. No error is Confirmed: that one would be Unknown.
func (r Result) Errorf(format string, args ...any) error {
	return &resultError{fmt.Errorf(format, args...), r}
}

// String returns the result in words.
func (r Result) String() string {
	switch r {
	case Confirmed:
		return "confirmed"
	case Refused:
		return "refused"
	case NotSent:
		return "not sent"
	default:
		return "unknown"
	}
}

// ResultOf returns the result that the error of a publish names. If it wraps several, Unknown outweighs NotSent, and
// NotSent outweighs Refused.
func ResultOf(err error) Result {
	switch {
	case err == nil:
		return Confirmed
	case errors.Is(err, naming(Unknown)):
		return Unknown
	case errors.Is(err, naming(NotSent)):
		return NotSent
	case errors.Is(err, naming(Refused)):
		return Refused
	}

	return Unknown
}

type resultError struct {
	err    error
	result Result
}

func (e *resultError) Error() string        { return e.err.Error() }
func (e *resultError) Unwrap() error        { return e.err }
func (e *resultError) Is(target error) bool { return target == naming(e.result) }

// naming matches, in errors.Is, all errors of one result.
type naming Result

func (n naming) Error() string { return Result(n).String() }
