package letter

// Fate is what is known about a message whose publish failed.
type Fate uint8

const (
	// FateUnknown: it may be in the queue.
	FateUnknown Fate = iota
	// FateRefused: it is not in the queue, and would be refused again, because of the
	// message or its target.
	FateRefused
	// FateUnsent: it is not in the queue, because the broker could not be reached.
	FateUnsent
	// FateClosed: it is not in the queue, because the publisher was closed.
	FateClosed
)

var (
	// ErrNacked marks a refusal that passes by itself. Other queues of the topic may have the message.
	ErrNacked = FateError(FateRefused, "a queue is full or unavailable")
	// ErrNotBegun marks a message whose turn came after its context had ended. It says nothing about its topic.
	ErrNotBegun = FateError(FateUnsent, "the publish did not begin")
)

type fateError struct {
	text string
	fate Fate
}

func (e *fateError) Error() string { return e.text }

// FateError returns a sentinel error for publishers: it says what became of the message.
// Errors without one leave that unknown.
func FateError(fate Fate, text string) error { return &fateError{text, fate} }

// FateOf returns what became of a message, by the error of its publish. FateUnknown
// outweighs everything else. FateClosed counts only together with FateUnsent.
func FateOf(err error) Fate {
	var says [FateClosed + 1]bool
	walk(err, func(f Fate) { says[f] = true })
	switch {
	case says[FateUnknown]:
		return FateUnknown
	case says[FateUnsent] && says[FateClosed]:
		return FateClosed
	case says[FateUnsent]:
		return FateUnsent
	case says[FateRefused]:
		return FateRefused
	}
	return FateUnknown
}

type (
	wrappedError interface{ Unwrap() error }
	joinedError  interface{ Unwrap() []error }
)

// walk visits everything that err wraps: an error may say that a message was not sent
// because the publisher was closed.
func walk(err error, visit func(Fate)) {
	for err != nil {
		if f, ok := err.(*fateError); ok { //nolint:errorlint // the tree is walked here
			visit(f.fate)
		}
		switch e := err.(type) { //nolint:errorlint // the tree is walked here
		case wrappedError:
			err = e.Unwrap()
		case joinedError:
			for _, inner := range e.Unwrap() {
				walk(inner, visit)
			}
			return
		default:
			return
		}
	}
}
