// Package exit has the exit statuses of the CLI, and the errors that end a command with them.
package exit

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Exit codes.
const (
	Done   = 0
	Failed = 1 // the sentence on standard error says why, and what to do
	Usage  = 2 // nothing was done
	Left   = 3 // something is left that needs an operator
)

// Error ends the command with a code, and a sentence for the operator.
type Error struct {
	error

	Code int
}

func (e *Error) Unwrap() error { return e.error }

// Usagef returns an error of wrong use, after which nothing was done.
func Usagef(format string, args ...any) error {
	return &Error{advice.Errorf(format, args...), Usage}
}

// Failf returns an error that says why a command failed, and what to do.
func Failf(format string, args ...any) error {
	return &Error{advice.Errorf(format, args...), Failed}
}

// Leftf returns an error that says what is left for an operator.
func Leftf(format string, args ...any) error {
	return &Error{advice.Errorf(format, args...), Left}
}

// FailIfRefused gives a rule's refusal its exit code, so that it is printed as it is. Other errors stay.
func FailIfRefused(err error) error {
	if _, ok := errors.AsType[system.RefusalError](err); ok {
		return Failf("%w", err)
	}

	return err
}
