package port

import (
	"context"
	"errors"
	"time"
)

// Stop tells a relay how to end. It is the cause with which the relay's context is cancelled, because Relay is a method
// of a public interface, which users wrap. To all other code, it is context.Canceled.
type Stop struct { //nolint:errname // it is a cause, and no failure
	// Deadline ends the sending of the last messages. If it is zero, the relay chooses one.
	Deadline time.Time
	// CountOnly forbids sending, because the service's queues may not exist. The relay still warns of what is left.
	CountOnly bool
	// IfPublished skips all work unless this process has published since its last relay stopped.
	IfPublished bool
}

func (Stop) Error() string { return context.Canceled.Error() }
func (Stop) Unwrap() error { return context.Canceled }

// StopOf returns the Stop that has ended ctx, or the zero Stop.
func StopOf(ctx context.Context) Stop {
	stop, _ := errors.AsType[Stop](context.Cause(ctx))
	return stop
}

// By returns s with the earlier of two deadlines. If its own has passed, no one waits for that deadline anymore.
func (s Stop) By(deadline time.Time) Stop {
	if s.Deadline.Before(time.Now()) || deadline.Before(s.Deadline) {
		s.Deadline = deadline
	}
	return s
}

// Context returns a context with the values of ctx that s has ended. With it, a relay does only the work of its stop.
func (s Stop) Context(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	cancel(s)
	return ctx
}
