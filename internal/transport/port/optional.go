package port

import (
	"cmp"
	"context"
	"reflect"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Provide implements the method As of a transport: it sets *target to the first part that fits. So the transport offers
// internal interfaces without making their methods public.
func Provide(target any, parts ...any) bool {
	pointer := reflect.ValueOf(target)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return false
	}

	for _, part := range parts {
		if value := reflect.ValueOf(part); value.Type().AssignableTo(pointer.Type().Elem()) {
			pointer.Elem().Set(value)
			return true
		}
	}

	return false
}

// CapabilitiesOf returns the zero value for a broker that declares none.
func CapabilitiesOf(b broker.Broker) broker.Capabilities {
	if c, ok := broker.As[broker.Capable](b); ok {
		return c.Capabilities()
	}

	return broker.Capabilities{}
}

// TraitsOf returns the traits of a transport, also behind wrappers.
func TraitsOf(b broker.Broker) traits.Set {
	var set traits.Set
	switch declarer, declares := broker.As[traits.Declarer](b); {
	case declares:
		set = declarer.Traits()
	case routesItself(b.ToQueues()): // it is stored without a name
		set = traits.Presume("")
	case hides[provider](b):
		set = traits.Presume(cmp.Or(b.Name(), Unnamed))
	}
	set.DatabaseQueues = set.DatabaseQueues || CapabilitiesOf(b).DatabaseQueues

	return set
}

// RetrySteps are the delays that a transport was configured with. broker.As finds them, if there are any.
type RetrySteps []time.Duration

// ReplayLaner is the optional interface of a transport whose subscriber computes the LaneMetadata, which a replay lacks.
type ReplayLaner interface {
	// ReplayLane returns the lane of a replayed message, or "".
	ReplayLane(msg *message.Message) string
}

// ConsumerSetter is the optional interface of a transport whose subscribers can leave their queues during a pause.
type ConsumerSetter interface {
	// SetConsumer is called before the queue is subscribed to.
	SetConsumer(queue string, consumer inbound.Consumer)
}

// UncountedLister is the optional interface of a transport whose depths leave out the messages that consumers have received.
type UncountedLister interface {
	// Uncounted returns when the unsettled messages of a queue arrived in this process, in any order, or false if it cannot
	// tell. It does not wait.
	Uncounted(queue string) (arrivals []time.Time, known bool)
}

// Binder is the optional interface of a transport with exchanges.
type Binder interface {
	// Bind makes the queue of a subscription get these topics in place of its own. It is called before Declare.
	Bind(subscription string, topics []string)
}

// Unbinder is the optional interface of a transport whose bindings outlast the process.
type Unbinder interface {
	// Unbind removes a binding of a queue. One that does not exist is no error.
	Unbind(ctx context.Context, queue string, binding wire.Route) error
}

// OutageReporter is the optional interface of a transport with outages that must not make its instance unready.
type OutageReporter interface {
	// Outage does not wait for the broker. Call it every few seconds.
	Outage() error
}

// Stall returns what operators should know about the connection to a broker.
func Stall(b broker.Broker) error {
	if reporter, ok := broker.As[OutageReporter](b); ok {
		return cmp.Or(b.Ready(), reporter.Outage())
	}

	return b.Ready()
}

// TopicNamer is the optional interface of a transport whose subscriptions are not named after their topics.
type TopicNamer interface {
	// TopicsOf returns at least one topic for an argument of Subscribe.
	TopicsOf(subscription string) []string
}

// TopicsOf returns the topics that a subscription reads.
func TopicsOf(b broker.Broker, subscription string) []string {
	if namer, ok := broker.As[TopicNamer](b); ok {
		return namer.TopicsOf(subscription)
	}

	return []string{subscription}
}

// PublisherNamer is the optional interface of a transport whose instances can have different publishers.
type PublisherNamer interface {
	// PublisherNames returns the names for which this instance never returns ErrNoPublisher.
	PublisherNames() []string
}

func publishersOf(b broker.Broker) relaylease.Publishers {
	if namer, ok := broker.As[PublisherNamer](b); ok {
		return relaylease.PublishersOf(namer.PublisherNames())
	}

	return ""
}
