package pump

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// entryContext leads from a delivered message back to its entry, for PlaceOf and FollowersOf.
type entryContext struct {
	context.Context

	entry   *entry
	arrival *inbound.Arrival // of the message
}

type entryKey struct{}

// Value implements context.Context.
func (c *entryContext) Value(key any) any {
	if key == (entryKey{}) {
		return c
	}

	return c.Context.Value(key)
}

// entryOf returns the entry of a message that a feed has delivered. A message of another transport has none, even if its
// context descends from the context of such a message.
func entryOf(msg *message.Message) (e *entry, ok bool) {
	c, ok := msg.Context().Value(entryKey{}).(*entryContext)
	if !ok || c.arrival != inbound.From(msg.Context()).Arrival {
		return nil, false
	}

	return c.entry, true
}
