package traits

import "strings"

// Presume maps a stored broker name to the traits of the transport that uses it by default. It serves rows without
// recorded traits. Such rows have no name for RabbitMQ.
//
// The result is wrong for another transport with such a name, like package pubsub with "kafka". So prefer Recorded.
func Presume(broker string) Set {
	if broker == "" {
		return Set{VirtualHosts: true, WireForm: true, RetryQueues: true, ExactQueues: true, Scheme: "amqp"}
	}

	switch product(broker) {
	case "activemq":
		return Set{OpaqueMessages: true, Scheme: "stomp"}
	case "artemis":
		return Set{DatabaseQueues: true, Addresses: true, Scheme: "artemis"}
	case "kafka":
		return Set{DatabaseQueues: true, Log: true, Scheme: "kafka"}
	case "watermill":
		return Set{DatabaseQueues: true, OpaquePubSubs: true}
	}

	return Set{}
}

// PresumeAlike reports whether two names, such as "nats:eu" and "nats:us", suggest one transport. It serves a move to a
// broker on which the consumer has not run yet.
func PresumeAlike(a, b string) bool { return product(a) == product(b) }

func product(broker string) string {
	name, _, _ := strings.Cut(broker, ":")
	return name
}
