package advice

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

type adviceError struct {
	error

	format string
	args   []any
}

func (e *adviceError) Unwrap() error { return e.error }

// Errorf is fmt.Errorf for advice. Of returns the error's Text.
func Errorf(format string, args ...any) error {
	if false {
		_ = fmt.Errorf(format, args...) // makes go vet check the callers
	}

	plain := slices.Clone(args)
	for i, arg := range args {
		_, isError := arg.(error)
		if a, ok := arg.(Adviser); ok && !isError {
			plain[i] = a.Advice().String()
		}
	}
	return &adviceError{fmt.Errorf(format, plain...), format, args}
}

// Of returns the Text of an error. Errors of Errorf keep their parts, also inside other errors. What other errors say
// exists only as a string, and goes through Read.
func Of(err error) Text { return Without(err, nil) }

// Without is Of, but omits what one wrapper in err's tree adds to its cause.
//
//nolint:errorlint // it visits each error of the tree itself
func Without(err, wrapper error) (t Text) {
	if err == nil {
		return nil
	}
	if err == wrapper {
		return Of(errors.Unwrap(err))
	}

	var causes []error
	switch e := err.(type) {
	case Adviser:
		return e.Advice()
	case *adviceError:
		return compose(e.format, e.args, wrapper)
	case interface{ Unwrap() error }:
		causes = []error{e.Unwrap()}
	case interface{ Unwrap() []error }:
		causes = e.Unwrap()
	}

	rest := err.Error()
	for _, cause := range causes {
		if cause == nil {
			continue
		}
		if before, after, ok := strings.Cut(rest, cause.Error()); ok {
			t, rest = t.add(Read(before)...).add(Without(cause, wrapper)...), after
		}
	}
	return t.add(Read(rest)...)
}
