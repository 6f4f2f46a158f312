package txn

import "context"

type attemptKey struct{}

// Attempt is the history of a message that has run before. It is in the context because inbox.WithAttempt is public.
type Attempt struct {
	// Number is counted from 1 over all deliveries of the message.
	Number int
	// LastError is that of the last failed run of Consumer. Both can be empty.
	Consumer, LastError string
}

// WithAttempt returns the context for a run.
func WithAttempt(ctx context.Context, a Attempt) context.Context {
	return context.WithValue(ctx, attemptKey{}, a)
}

// AttemptOf returns the value of WithAttempt, or the first attempt.
func AttemptOf(ctx context.Context) Attempt {
	if a, ok := ctx.Value(attemptKey{}).(Attempt); ok {
		return a
	}
	return Attempt{Number: 1}
}
