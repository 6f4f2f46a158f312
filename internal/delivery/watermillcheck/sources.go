package watermillcheck

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// SourcesOf returns the names of the RabbitMQ queues and of the consumer groups through which a subscriber reads a
// topic. Both are empty for an unknown Pub/Sub. Neither contains a server's address.
func SourcesOf(subscriber message.Subscriber, topic string) (queues, groups []string) {
	for _, l := range layersOf(subscriber) {
		switch kindOf(l.value) {
		case "amqp.Subscriber", ownSubscriber:
			if name := peek.QueueName(peek.AMQPQueueName, l.value, topic); name != "" {
				queues = append(queues, name)
			}
		case "rabbit.Subscriber":
			if name := peek.QueueName(peek.RabbitQueueName, l.value, topic); name != "" {
				queues = append(queues, name)
			}
		case "kafka.Subscriber", "redisstream.Subscriber", "sql.Subscriber":
			if group := peek.ConsumerGroup.Of(l.value); group.IsValid() { // "" is a group of watermill-sql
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
