package broker

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
)

// VirtualHoster is a Publisher to one virtual host of RabbitMQ. The relay and a redrive need the host to tell queues of the
// same name apart.
type VirtualHoster interface {
	VirtualHost() string
}

// TopicsPublisher sends messages of several topics in order: topics[i] is the topic of msgs[i]. The relay then calls it
// instead of PublishEach. It is never looked for inside of a PublisherWrapper, because messages would bypass the wrapper.
type TopicsPublisher interface {
	PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error
}

// PublisherWrapper is a Publisher around another one, such as one that adds tracing. With Unwrap, it keeps the
// VirtualHoster of the inner publisher.
type PublisherWrapper interface {
	Unwrap() Publisher
}
