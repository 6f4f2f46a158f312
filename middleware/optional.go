package middleware

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
)

// VirtualHoster is a publisher to one virtual host of RabbitMQ. The relay and a redrive need the host to
// tell queues of the same name apart.
type VirtualHoster interface {
	VirtualHost() string
}

// TopicsPublisher sends messages of several topics in order: topics[i] is that of msgs[i]. The relay then calls it
// instead of PublishEach. It is never looked for inside of a Wrapper, because messages would bypass the wrapper.
type TopicsPublisher interface {
	PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error
}

// Wrapper is a publisher around another one, such as one that adds tracing. With Unwrap, it keeps the VirtualHoster of
// the inner publisher.
type Wrapper interface {
	Unwrap() Confirmed
}

// PublisherAs returns the outermost publisher in p that is a T. It looks inside of Trust and of each Wrapper.
func PublisherAs[T any](p Confirmed) (found T, ok bool) { return stack.PublisherAs[T](p) }
