// Package dropin has the settings with which package rabbit takes the place of watermill-amqp. Package sekaliamqp passes them
// to the transport of package rabbit.
package dropin

import (
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Dialing has the application's settings for a connection.
type Dialing struct {
	// Client changes the configuration of each dial. It may be nil.
	Client func(c *amqp.Config)
	// ReconnectFirst is the first wait between two tries. Defaults to 100 ms.
	ReconnectFirst time.Duration
}

// Declare takes the place of the Topology of a publisher or subscriber.
type Declare func(ch *amqp.Channel, topic string) error

// Settings leave the topology and the format of a subscriber's messages to the application. The subscriber then passes on only
// what its Marshaler has read.
type Settings struct {
	Declare Declare

	// Consumer keeps a subscriber from consuming while it is paused. It is zero outside of a service.
	Consumer inbound.Consumer
	// InOrder makes a concurrent subscriber keep one consumer, and pass messages on in the order of their queue.
	InOrder bool
	// Lanes says that the application keeps the order of each lane in its database. It needs InOrder.
	Lanes bool
	// Turn is port.KeyLanes.Turn, or nil. It needs Lanes.
	Turn func(source string) port.Turn
	// Exclusive is the flag of basic.consume. It needs InOrder.
	Exclusive bool
	// CancelAtStop ends the contexts of messages as soon as their subscription stops. Their acks still count until
	// CloseTimeout.
	CancelAtStop bool
	// Tag begins the consumer tags. Defaults to the connection's name.
	Tag string
	// Unreadable gets the deliveries that the Marshaler cannot read, as DefaultMarshaler reads them. Defaults to nil: they
	// return to their queue.
	Unreadable chan<- *message.Message
}

// RelayWindow is how many events of the outbox may wait for their confirms from RabbitMQ.
const RelayWindow = 1000
