package traits

import (
	"slices"
	"strings"
)

// Only KeepSent records the topic of a consumer. For other rows, these functions read it from the name of the queue.

// Address returns X for the topics and queues queue://X, topic://X and X::QUEUE. Without Addresses, it returns name.
func (s Set) Address(name string) string {
	if !s.Addresses {
		return name
	}

	address, _, _ := strings.Cut(BareTopic(name), "::")

	return address
}

// AddressTopics returns the spellings of the topics that can reach a queue, its own name first. Without Addresses, it
// returns nil.
func (s Set) AddressTopics(queue string) []string {
	if !s.Addresses {
		return nil
	}

	topics := []string{queue, "queue://" + queue}
	address := s.Address(queue)
	if address == queue {
		return topics
	}
	if !s.isMulticast(queue) {
		topics = append(topics, "queue://"+address)
	}

	return append(topics, address, "topic://"+address)
}

// isMulticast recognises ADDRESS::SERVICE.ADDRESS. The routing type of other queues is not known.
func (s Set) isMulticast(queue string) bool { return strings.HasSuffix(queue, "."+s.Address(queue)) }

// HasOwnCopies reports whether a queue is known to get copies of messages that other queues get, too.
func (s Set) HasOwnCopies(queue string) bool {
	return s.isMulticast(queue) || VirtualTopics(queue) != nil
}

// VirtualTopics returns the spellings of the topic that feeds Consumer.SERVICE.VirtualTopic.TOPIC, or nil for other queues.
func VirtualTopics(queue string) []string {
	_, topic, ok := strings.Cut(queue, ".VirtualTopic.")
	if !ok {
		return nil
	}

	return []string{topic, "VirtualTopic." + topic}
}

// IsVirtualQueue reports whether a queue is some service's subscription to a virtual topic.
func IsVirtualQueue(queue, topic string) bool {
	return strings.HasPrefix(queue, "Consumer.") && slices.Contains(VirtualTopics(queue), topic)
}

// BareTopic returns a topic without the queue:// or topic:// that chooses its routing.
func BareTopic(topic string) string {
	return strings.TrimPrefix(strings.TrimPrefix(topic, "queue://"), "topic://")
}

// NamesQueue reports whether the producers of a topic send to the queue itself.
func NamesQueue(topic, queue string) bool { return strings.TrimPrefix(topic, "queue://") == queue }
