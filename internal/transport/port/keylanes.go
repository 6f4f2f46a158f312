package port

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// LanePrefetch is the prefetch of each RabbitMQ queue with KeyLanes, whatever its consumer's settings are. The consumer
// must see past the messages of a busy lane.
const LanePrefetch = 128

// StoreGrace is how long a stopping subscription on RabbitMQ may move returned messages to the table.
const StoreGrace = 5 * time.Second

// KeyLanes are lanes that the broker knows nothing of, because a rule reads them from each message. Their order holds only
// while one process reads the queue.
type KeyLanes struct {
	// Of returns the lane of a message, or "". It must not keep or change the message.
	Of func(msg *message.Message) string
	// Turn returns the lease on a queue of the broker. source names that queue.
	Turn func(source string) Turn
}

// Turn is the lease that lets one process begin to read a queue.
type Turn interface {
	// Take makes the lease last for d from now, if it has ended. holder has only letters and digits.
	Take(ctx context.Context, holder string, d time.Duration) (has bool, err error)
	// Keep is Take for a holder that has had the lease. With a d of 0, it releases the lease.
	Keep(ctx context.Context, holder string, d time.Duration) (has bool, err error)
	// IsTaken reports whether any holder has the lease.
	IsTaken(ctx context.Context) (bool, error)
	// Report shows operators why the queue's lanes stand still or can lose their order. Nil ends that.
	Report(problem error)
}

// KeyLaner is the optional interface of a transport that can keep the order of KeyLanes.
type KeyLaner interface {
	// SetKeyLanes is called before the queue is declared.
	SetKeyLanes(queue string, lanes KeyLanes)
}

// LaneRuler is the optional interface of a broker that knows the rules of its KeyLanes.
type LaneRuler interface {
	// LaneRule returns the text of a queue's rule, or "".
	LaneRule(queue string) string
}

// ReplayRouter is the optional interface of a transport without a WireFormer whose deliveries have a route in their metadata.
type ReplayRouter interface {
	// WithFirstRoute returns a replayed message with the route of its first delivery. It may change msg.
	WithFirstRoute(queue string, msg *message.Message) *message.Message
}

// WireFormer is the optional interface of a transport with traits.Set.WireForm.
type WireFormer interface {
	// InWireForm returns a message without an AMQP delivery, such as a replayed event, as the queue would deliver it.
	InWireForm(queue string, msg *message.Message) (*message.Message, error)
}
