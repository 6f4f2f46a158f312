package port

// OptionalRouteError is the result of an event that no queue took, if its publisher has not declared that each topic
// needs a reader. Only the relay of a service gets it, and decides by the topic's past whether the event needs an operator.
type OptionalRouteError struct {
	// Err wraps broker.ErrNoRoute.
	Err error
	// ByTopic says that all events of a topic reach the same queues. On a headers exchange, some rightly reach none.
	ByTopic bool
}

func (e *OptionalRouteError) Error() string { return e.Err.Error() }
func (e *OptionalRouteError) Unwrap() error { return e.Err }
