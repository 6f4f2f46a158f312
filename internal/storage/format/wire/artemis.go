package wire

import "strings"

// Product returns the kind of a broker, such as "artemis" for the name "artemis:eu".
func Product(broker string) string {
	product, _, _ := strings.Cut(broker, ":")
	return product
}

// HasDatabaseQueues predicts broker.Capabilities.DatabaseQueues from a broker's name, for callers without a transport.
func HasDatabaseQueues(broker string) bool {
	return Product(broker) == "artemis" || Product(broker) == "kafka"
}

// Address returns X for Artemis' topics and queues queue://X, topic://X and X::QUEUE. On another broker, it returns name.
func Address(broker, name string) string {
	if Product(broker) != "artemis" {
		return name
	}

	address, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(name, "queue://"), "topic://"), "::")

	return address
}

// ArtemisTopics returns the spellings of the topics that can reach a queue, its own name first. On another broker, it
// returns nil.
func ArtemisTopics(broker, queue string) []string {
	if Product(broker) != "artemis" {
		return nil
	}

	topics, address := []string{queue, "queue://" + queue}, Address(broker, queue)
	if address == queue {
		return topics
	}
	if !strings.HasSuffix(queue, "."+address) { // only ADDRESS::SERVICE.ADDRESS is known to be multicast
		topics = append(topics, "queue://"+address)
	}

	return append(topics, address, "topic://"+address)
}
