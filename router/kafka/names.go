package kafka

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// queueMark stands for the name of the queue in the URL's parameter group.
const queueMark = "*"

var topicName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,249}$`)

func checkTopic(name string) error {
	if !topicName.MatchString(name) || name == "." || name == ".." {
		return fmt.Errorf("%.60q is not the name of a Kafka topic: use 1 to 249 letters, digits, '.', '-' and '_'", name)
	}

	return nil
}

// Name implements broker.Broker: "kafka", and after a colon the path of the URL, if it has one.
func (b *transport) Name() string { return b.name }

// Queue implements broker.Broker: "<topic>.<service>".
func (b *transport) Queue(topic string) string { return topic + "." + b.config.Service }

// DeadLetterQueues implements broker.Broker: "<queue>.dlq", which is in the database.
func (b *transport) DeadLetterQueues(queue string) []string {
	return []string{queue + portable.DeadLetters}
}

// topicOf reverses Queue for any service. ok is false for a queue that is in the database.
func topicOf(queue string) (topic string, ok bool) {
	dot := strings.LastIndexByte(queue, '.')
	if dot < 0 || portable.CheckService(queue[dot+1:]) != nil {
		return "", false
	}

	return queue[:dot], checkTopic(queue[:dot]) == nil
}

// groupOf returns the consumer group of a queue. The default is the group of package pubsub.
func (b *transport) groupOf(queue string) string {
	if b.groupName == "" {
		return portable.PrivateName(queue)
	}

	return strings.ReplaceAll(b.groupName, queueMark, queue)
}
