// Package hosted connects a service with Sekali's own subscriber and publisher in a Watermill application. The
// application's decorators stand in between, and pass on only contexts and messages.
package hosted

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Settings say how a service runs one handler.
type Settings struct {
	broker.SubscriberConfig

	// Lanes says that messages must arrive in the order of their queue, even with a Concurrency above 1.
	Lanes bool
	// Turn is port.KeyLanes.Turn, or nil. With it, only one instance at a time may read the queue.
	Turn func(source string) port.Turn
	// Consumer shows when the handler's consumer is paused. It may be zero.
	Consumer inbound.Consumer
	// Unreadable takes the deliveries that the application's marshaler cannot read. They bypass its decorators, and have
	// the context of inbound.WithHosted. It is nil without a service.
	Unreadable chan<- *message.Message
}

// Queue is what a subscriber tells the service about one subscription.
type Queue struct {
	// ID is equal for the subscriptions of one queue.
	ID string
	// Name is the queue's name in its broker.
	Name string
	// CountOther counts another queue of that broker.
	CountOther func(ctx context.Context, queue string) (broker.Count, error)
	// Window is the most messages that the subscription leaves unsettled.
	Window int
	// Requeue publishes a delivery of Settings.Unreadable to the queue again, if the marshaler can read it by now.
	Requeue func(ctx context.Context, d *inbound.AMQP) error
	// Count asks the broker.
	Count func(ctx context.Context) (broker.Count, error)
	// Ready is broker.Broker.Ready.
	Ready func() error
	// Stop ends the deliveries. Running handlers can still acknowledge.
	Stop func()
}

// Call is the context of one call of Subscribe. After End, CallOf does not find it: messages inherit the context, and
// a handler may subscribe to something else.
type Call struct {
	context.Context

	Settings Settings

	mu      sync.Mutex
	ended   bool
	queues  []Queue
	probes  []func() bool
	stops   []func()
	unacked []func() []time.Time
}

type callKey struct{}

// Value implements context.Context.
func (c *Call) Value(key any) any {
	if key != (callKey{}) {
		return c.Context.Value(key)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return nil
	}

	return c
}

// CallOf returns nil unless a service is subscribing with ctx.
func CallOf(ctx context.Context) *Call {
	c, _ := ctx.Value(callKey{}).(*Call)
	return c
}

// Add reports a subscription. A decorator may make several in one call.
func (c *Call) Add(q Queue) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queues = append(c.queues, q)
}

// AddConnection reports a connection on which the call subscribes. isLost must not wait for the broker.
// stop ends the subscription's deliveries, as Queue.Stop does. unacked is its part of Unacked.
func (c *Call) AddConnection(isLost func() bool, stop func(), unacked func() []time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.probes = append(c.probes, isLost)
	c.stops = append(c.stops, stop)
	c.unacked = append(c.unacked, unacked)
}

// Unacked returns the arrival times of the unsettled deliveries on these connections.
func (c *Call) Unacked() (arrivals []time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, unacked := range c.unacked {
		arrivals = append(arrivals, unacked()...)
	}

	return arrivals
}

// Stop ends the deliveries on these connections. Running handlers can still acknowledge.
func (c *Call) Stop() {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, stop := range c.stops {
		stop()
	}
}

// HasConnection reports whether package rabbit has subscribed. Its deliveries have an inbound.Keeper.
func (c *Call) HasConnection() bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return len(c.probes) > 0
}

// IsLost reports whether one of these connections has lost its broker.
func (c *Call) IsLost() bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return slices.ContainsFunc(c.probes, func(isLost func() bool) bool { return isLost() })
}

// End returns the reported subscriptions. A stock subscriber reports none.
func (c *Call) End() []Queue {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true

	return c.queues
}
