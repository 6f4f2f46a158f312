package inbound

import (
	"cmp"
	"context"
	"sync"
	"time"
)

// Delivery is one incoming message, apart from its payload. It is zero if no transport of ours has delivered the
// message, as with a stock Watermill subscriber.
//
// Several goroutines may read a Delivery, so only its transport changes it, and only before it hands the message on.
// Other code changes a copy, and passes that to With.
type Delivery struct {
	// Arrival is nil unless a Broker's subscriber has delivered the message.
	Arrival *Arrival
	// AMQP is nil unless the message came from package rabbit. Key rules and copies read it.
	AMQP *AMQP
	// Origin is the AMQP message behind a message of a Watermill application, or nil. Key rules do not read it.
	Origin *AMQP
	// Settlement is nil unless the transport needs to know more than the ack.
	Settlement *Settlement
	// LockLane is nil unless another process may have a message of the same lane. Call it in the transaction, before
	// the handler. The messages of a batch share one lock.
	LockLane func(ctx context.Context) error
	// Lookahead is nil unless the subscription delivers one message at a time.
	Lookahead Lookahead
	// NoAckDeadline says that the broker lets the message stay unacknowledged without limit.
	NoAckDeadline bool
	// UUID is the ID of the first delivery, also in a retry or redrive. Only broker.SetDelivery sets it.
	UUID string
	// Metadata as it arrived. It must not be changed. For a message of package rabbit it is nil until the handler runs.
	Metadata map[string]string
	// Editable is the handler's own copy of Metadata.
	Editable map[string]string
	// Outgoing has the headers of service.WithHeader, also outside of a delivery. It must not be changed.
	Outgoing map[string]string
	// Batch counts the messages that a test wants in one batch with this one. It is nil in production.
	Batch *sync.WaitGroup
}

// Arrival is what every transport says about a message. It has the fields of broker.Delivery, which describes them.
// Package broker converts between the two types, so the compiler keeps them equal.
type Arrival struct {
	Broker      string
	Queue       string
	Route       string
	Headers     map[string]any
	Redelivered bool
	Lane        string
	Received    time.Time
	Stopping    context.Context
}

// Arrived returns the Arrival, or the zero value if there is none.
func (d *Delivery) Arrived() Arrival {
	if d.Arrival == nil {
		return Arrival{}
	}

	return *d.Arrival
}

// Ported reports whether the message came through a Broker other than RabbitMQ.
func (d *Delivery) Ported() bool { return d.Arrival != nil && d.AMQP == nil }

// Kept returns the AMQP message or the Origin if it has a Keeper, and otherwise nil.
func (d *Delivery) Kept() *AMQP {
	received := cmp.Or(d.AMQP, d.Origin)
	if received == nil || received.Keeper == nil {
		return nil
	}

	return received
}

// SetAMQP completes a delivery of broker.SetDelivery whose message first came from package rabbit. The delivery then has
// what that package would have given it, and keeps its lane.
func (d *Delivery) SetAMQP(received AMQP) {
	received.VirtualHost = d.Arrival.Broker
	received.Queue = d.Arrival.Queue
	received.Until = d.Arrival.Stopping
	d.Arrival.Route = received.route()
	d.Arrival.Headers = received.Headers

	d.AMQP = &received
	d.UUID = ""
	d.Metadata = nil
}
