package letter

import "errors"

// Unfit marks the error of a message that does not fit its consumer, because no handler takes its type or its body cannot
// be decoded. That is usually a producer's mistake, and says little about the consumer's health. The text stays the same.
func Unfit(err error) error { return &unfitError{err} }

// IsUnfit reports whether err has the mark of Unfit.
func IsUnfit(err error) bool {
	_, ok := errors.AsType[*unfitError](err)
	return ok
}

type unfitError struct{ err error }

func (e *unfitError) Error() string { return e.err.Error() }
func (e *unfitError) Unwrap() error { return e.err }
