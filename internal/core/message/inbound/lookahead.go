package inbound

import "context"

// Lookahead shows the message that waits behind a delivery, so that the inbox can insert its claim early.
type Lookahead interface {
	// Waiting returns the message that will probably be delivered next. It does not block, and does not take the message.
	Waiting() (next Preview, ok bool)
}

// Preview is a copy of a message that has not been delivered yet. Its Metadata is its own, but its Body must not be changed.
type Preview struct {
	Received

	// Context has the message's Delivery.
	Context context.Context
}
