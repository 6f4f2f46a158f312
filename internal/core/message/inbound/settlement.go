package inbound

import (
	"context"
	"sync/atomic"
	"time"
)

// Settlement is what a transport and the middleware tell each other about one message, besides its ack. The transport
// sets all fields but Claimed before the delivery.
type Settlement struct {
	// Claimed is true if a committed claim would skip another delivery. RabbitMQ's subscriber has no Settlement,
	// and reads letter.Passage.Claimed.
	Claimed atomic.Bool
	// FirstDelivery is true if a transport without a redelivery flag knows that no other process has had the message.
	FirstDelivery bool
	// Due is the time of the next attempt if a retry runs early, as a probe. Otherwise it is zero.
	Due time.Time
	// BlocksAll reports that stored messages wait behind this message, while no new message waits for a run. It is nil
	// if no stored message waits behind it.
	BlocksAll func() bool
}

// Attach completes the message that broker.SetDelivery has just put into ctx, before anyone else reads it.
func Attach(ctx context.Context, s *Settlement, entry any, noAckDeadline bool) {
	if m, ok := ctx.Value(Key{}).(*Message); ok {
		m.Settlement = s
		m.Entry = entry
		m.NoAckDeadline = noAckDeadline
	}
}

// AttachOrigin is Attach for Message.Origin.
func AttachOrigin(ctx context.Context, origin any) {
	if m, ok := ctx.Value(Key{}).(*Message); ok {
		m.Origin = origin
	}
}
