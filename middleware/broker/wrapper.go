package broker

// Wrapper is a Broker around another one, such as one that adds tracing. With Unwrap, it keeps the optional interfaces of
// the inner broker, and may override them. It must not change the names of the broker or its queues.
//
// To write one, embed the Broker, override some of its methods, and add Unwrap, as in the Example. Pass the wrapper to
// service.OpenOn. Keep the results of Name and Queue, and the context of each message. To override an optional interface,
// such as [Counter], find the inner implementation with [As].
//
// On RabbitMQ, wrap rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}}), which declares queues as
// service.Open does.
//
// A service's retries wait in the database, and bypass the transport and its wrapper. To see them on another broker than
// RabbitMQ, wrap the result of sqlqueue.Open.
type Wrapper interface {
	// Unwrap returns the inner broker, or nil to hide it on purpose.
	Unwrap() Broker
}

// provider is a Broker whose optional interfaces are implemented by other values.
type provider interface{ As(target any) bool }

// As returns the outermost T among b and the brokers that it wraps. Use it in place of a type assertion, which fails on a
// Wrapper. As in errors.As, a broker can also have a method As(any) bool that sets a *T.
func As[T any](b Broker) (T, bool) {
	for b != nil {
		if found, ok := b.(T); ok {
			return found, true
		}
		if p, ok := b.(provider); ok {
			var found T
			if p.As(&found) {
				return found, true
			}
		}

		wrapper, ok := b.(Wrapper)
		if !ok {
			break
		}
		b = wrapper.Unwrap()
	}

	var none T

	return none, false
}
