package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// foreign is the word for a message whose body is not that of an order.
const foreign = "foreign"

// body returns an order as JSON, with a note of size bytes that repeats its id.
func body(id, size int) []byte {
	note := strings.Repeat(fmt.Sprint(id, " "), size)[:size]
	return fmt.Appendf(nil, `{"ID":%d,"Note":%q}`, id, note)
}

// withNotes adds the note of an order to its events.
type withNotes struct {
	message.Publisher

	size int
}

// Publish implements message.Publisher.
func (p withNotes) Publish(topic string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		var o order
		if err := json.Unmarshal(msg.Payload, &o); err != nil {
			return err
		}
		msg.Payload = body(o.ID, p.size)
	}
	return p.Publisher.Publish(topic, msgs...)
}

// watchBodies tells the parent of each body that was changed on its way. The whole body of another order shows as
// one lost and one doubled order. Labels are the courier's, and have no note.
func watchBodies(c *fleet.Child, size int) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			var o order
			own := json.Unmarshal(msg.Payload, &o) == nil && bytes.Equal(msg.Payload, body(o.ID, size))
			if !own && message.SubscribeTopicFromCtx(msg.Context()) != "labels" {
				c.Tell(foreign)
			}
			return h(msg)
		}
	}
}
