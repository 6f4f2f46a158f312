package system

import (
	"fmt"
)

// RefusalError is a rule's reason not to do what was asked. Unlike the error of a server, it has its fix already.
type RefusalError string

func (e RefusalError) Error() string { return string(e) }

// Refusef returns a RefusalError.
func Refusef(format string, args ...any) error { return RefusalError(fmt.Sprintf(format, args...)) }
