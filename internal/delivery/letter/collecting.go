package letter

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Collecting configures a collector of batches. dlq.CollectorConfig describes the first four fields.
type Collecting struct {
	Queue      string
	Unstorable ConfirmedPublisher
	Merged     func()
	Confirm    func(queue string) bool
	// Unregistered is told of each stored letter that died in a queue without a registered consumer. It may be nil.
	Unregistered func(diedIn string)
	// Concurrent says that the subscriber delivers several letters at once, so later ones would overtake a nacked one.
	// The collector then repeats a failed write on every transport, unless the letter's context has ended.
	Concurrent bool
	// Hurried says that a person waits for the end. The collector then repeats a failed write only for some seconds.
	Hurried bool
}

// ConfirmedPublisher is broker.Publisher, which belongs to a higher layer.
type ConfirmedPublisher interface {
	PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error
}

// NewCollector returns the Collector of a dlq.Letters in its form for batches, which is a drain.Store.
type NewCollector func(Collecting) func(batch []*message.Message) []error

// Route is the way of a redriven letter to its RabbitMQ queue.
type Route struct {
	Queue string
	// RoutingKey is the key with which it first reached a queue, unless KeyUnknown is set.
	RoutingKey string
	KeyUnknown bool
	// ExpiredThere: the TTL of the letter ended in Queue, and no consumer is known to have failed.
	ExpiredThere bool
}

// Routes returns the routes of letters by their IDs. Letters of other brokers than RabbitMQ have none.
type Routes func(ctx context.Context, ids []int64) (map[int64]Route, error)

// NoQueue is why a letter without a queue stays. It is a key of the redrive plan's reasons.
const NoQueue = "it is not known in which queue it died: edit it, and give it its queue"
