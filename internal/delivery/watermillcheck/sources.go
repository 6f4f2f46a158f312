package watermillcheck

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// SourcesOf returns the names of the RabbitMQ queues and of the consumer groups through which a subscriber reads a
// topic. Both are empty for an unknown Pub/Sub. Neither contains a server's address.
func SourcesOf(subscriber message.Subscriber, topic string) (queues, groups []string) {
	for _, l := range layersOf(subscriber) {
		switch kindOf(l.value) {
		case "amqp.Subscriber", ownSubscriber:
			if name := queueName(at(l.value, "config", "Queue", "GenerateName"), topic); name != "" {
				queues = append(queues, name)
			}
		case "rabbit.Subscriber":
			if name := queueName(at(l.value, "config", "Topics", "Queue"), topic); name != "" {
				queues = append(queues, name)
			}
		case "kafka.Subscriber", "redisstream.Subscriber", "sql.Subscriber":
			if group := at(l.value, "config", "ConsumerGroup"); group.IsValid() { // "" is a group of watermill-sql
				groups = append(groups, text(group))
			}
		}
	}

	return queues, groups
}

// MayChangeTopics reports whether a subscriber has a decorator of the application, so that SourcesOf may be wrong.
func MayChangeTopics(subscriber message.Subscriber) bool {
	return slices.ContainsFunc(layersOf(subscriber), func(l layer) bool { return l.wrapped && isAMQP(l.value) || l.optional })
}
