package mill

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// unknownLane has all replayed messages of a consumer whose own lanes cannot be told.
const unknownLane = "(replayed)"

var (
	_ port.ReplayLaner = (*Broker)(nil)
	_ traits.Declarer  = (*Broker)(nil)
)

// Traits implements traits.Declarer.
func (*Broker) Traits() traits.Set { return traits.Set{OpaquePubSubs: true} }

// ReplayLane implements port.ReplayLaner. A replay lacks what a subscriber adds to a message. So the application's
// answer does not count if it is empty, or if its func has looked into the context.
func (b *Broker) ReplayLane(replayed *message.Message) (lane string) {
	if b.lane == nil {
		return ""
	}

	ctx := &watchedContext{Context: context.Background()}
	defer func() {
		if recover() != nil || ctx.read || lane == "" {
			lane = unknownLane
		}
	}()
	msg := replayed.Copy()
	msg.SetContext(ctx)

	return b.lane(msg)
}

// watchedContext has no values, and notes whether one was asked for.
type watchedContext struct {
	context.Context

	read bool
}

// Value implements context.Context.
func (c *watchedContext) Value(any) any {
	c.read = true
	return nil
}
