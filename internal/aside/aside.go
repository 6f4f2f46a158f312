// Package aside lets the console show refused outbox messages without linking the outbox's database drivers.
package aside

import (
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Message is outbox.Aside.
type Message struct {
	// ID for Retry and Discard.
	ID int64
	// Topic that it was published to.
	Topic string
	// Message as it would be sent. Its metadata has the event_id.
	Message *message.Message
	// WrittenAt is when the handler or producer wrote it.
	WrittenAt time.Time
	// RefusedAt is when the broker refused it, and Reason is why.
	RefusedAt time.Time
	Reason    string
}
