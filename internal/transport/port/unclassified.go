package port

import "github.com/ThreeDotsLabs/watermill/message"

// UnclassifiedError is the failure of a publisher that does not tell an outage from the rejection of one event. If it
// holds a topic for long, the relay tries later events to find out.
type UnclassifiedError struct {
	Err error
	// SamePublisher reports whether another message would go through the publisher that has failed.
	SamePublisher func(other *message.Message) bool
}

func (e *UnclassifiedError) Error() string { return e.Err.Error() }
func (e *UnclassifiedError) Unwrap() error { return e.Err }
