package inbound

import "context"

type (
	deliveryKey struct{}
	hostedKey   struct{}
)

// none is the Delivery of all contexts that have none.
var none Delivery

// From returns the delivery of a context. It is never nil: outside of a delivery, it is the zero Delivery.
func From(ctx context.Context) *Delivery {
	if d, ok := ctx.Value(deliveryKey{}).(*Delivery); ok {
		return d
	}

	return &none
}

// AMQPOf returns Delivery.AMQP. ok is false if the message did not come from package rabbit, even if it has an Arrival.
func AMQPOf(ctx context.Context) (received *AMQP, ok bool) {
	received = From(ctx).AMQP
	return received, received != nil
}

// With replaces the delivery of a context.
func With(ctx context.Context, d Delivery) context.Context { return &carrier{ctx, d} }

// carrier is context.WithValue with its Delivery in the same allocation.
type carrier struct {
	context.Context

	Delivery Delivery
}

// Value implements context.Context.
func (c *carrier) Value(key any) any {
	if key == (deliveryKey{}) {
		return &c.Delivery
	}

	return c.Context.Value(key)
}

// WithMetadata returns a context whose delivery has another Metadata and Editable.
func WithMetadata(ctx context.Context, arrived, editable map[string]string) context.Context {
	d := *From(ctx)
	d.Metadata = arrived
	d.Editable = editable

	return With(ctx, d)
}

// WithArrival is With for a delivery that gets a as its Arrival, in the same allocation.
func WithArrival(ctx context.Context, d Delivery, a Arrival) context.Context {
	c := &arrivalCarrier{carrier{ctx, d}, a}
	c.Delivery.Arrival = &c.arrival

	return c
}

type arrivalCarrier struct {
	carrier

	arrival Arrival
}

// AMQPContext is the context of one message of package rabbit. That package keeps it in its own struct for the message,
// so a delivery costs no allocation.
type AMQPContext struct {
	arrivalCarrier

	// AMQP is the message that Delivery.AMQP points to.
	AMQP AMQP
}

// Set gives the context its delivery.
func (c *AMQPContext) Set(received AMQP) {
	c.AMQP = received
	c.arrival = Arrival{
		Broker: received.VirtualHost, Queue: received.Queue, Route: received.route(), Headers: received.Headers,
		Redelivered: received.Redelivered, Stopping: received.Until,
	}
	c.Delivery = Delivery{Arrival: &c.arrival, AMQP: &c.AMQP}
}

// WithAMQP returns a context whose delivery is an AMQP message.
func WithAMQP(ctx context.Context, received *AMQP) context.Context {
	c := new(AMQPContext)
	c.Context = ctx
	c.Set(*received)

	return c
}

// WithHosted adds the delivery behind a message of package sekaliamqp. From does not find it, so key rules read only what
// the application's marshaler has made.
func WithHosted(ctx context.Context, d *Delivery) context.Context {
	return context.WithValue(ctx, hostedKey{}, d)
}

// Hosted returns the argument of WithHosted, or else the zero Delivery.
func Hosted(ctx context.Context) *Delivery {
	if d, ok := ctx.Value(hostedKey{}).(*Delivery); ok {
		return d
	}

	return &none
}
