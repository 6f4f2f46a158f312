package system

import (
	"github.com/sekali-mq/sekali/internal/base/advice"
)

// RefusalError is a rule's reason not to do what was asked. Unlike the error of a server, it has its fix already.
type RefusalError struct{ error }

func (e RefusalError) Unwrap() error { return e.error }

// Refusef returns a RefusalError.
func Refusef(format string, args ...any) error { return RefusalError{advice.Errorf(format, args...)} }
