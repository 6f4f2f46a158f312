package inbound

import (
	"sync/atomic"
	"time"
)

// Settlement is what a transport and the middleware tell each other about one message, besides its ack.
type Settlement struct {
	// The transport sets these fields before the delivery.

	// FirstDelivery is true if a transport without a redelivery flag knows that no other process has had the message.
	FirstDelivery bool
	// Due is the time of the next attempt if a retry runs early, as a probe. Otherwise it is zero.
	Due time.Time
	// BlocksAll reports that stored messages wait behind this message, while no new message waits for a run. It is nil
	// if no stored message waits behind it.
	BlocksAll func() bool
	// Chain is nil unless the transport checks that acks come from our middleware. A subscription's deliveries share it.
	Chain *Chain

	// The middleware sets these fields before the ack.

	// Accounted is true if the delivery reached our middleware, or was skipped with inbox.Skip. Only a Chain needs it.
	Accounted atomic.Bool
	// Claimed is true if a committed claim would skip another delivery, so that a lost ack costs nothing else.
	Claimed atomic.Bool
	// PendingFor is the time.Duration for which the message was stored if its handler has returned service.NotYet, or 0.
	PendingFor atomic.Int64
	// Batched is true if a batch has processed the message. Its other messages are acknowledged at the same moment.
	Batched atomic.Bool
}

// Chain is what is known about the middleware of a subscription's handler.
type Chain struct {
	// Claims is true if our middleware is part of it.
	Claims atomic.Bool
	// Deduplicates is true if Watermill's Deduplicator comes before ours.
	Deduplicates atomic.Bool
}

// ChecksAcks reports whether there is a Settlement with a Chain.
func (s *Settlement) ChecksAcks() bool { return s != nil && s.Chain != nil }
