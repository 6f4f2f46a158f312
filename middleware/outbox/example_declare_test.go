package outbox_test

import (
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A payment and its shipment both have the order's ID. So the order ships once, even if a job also sends the shipment.
func ExampleDeclare() {
	var paid message.HandlerFunc = func(msg *message.Message) ([]*message.Message, error) {
		order := msg.Metadata.Get("event_id")

		ship := message.NewMessage(watermill.NewUUID(), msg.Payload)
		ship.Metadata.Set("event_id", order)
		outbox.Declare(ship, "event_id")
		return []*message.Message{ship}, nil
	}
	_ = paid // pass it to HandleAndPublish
}
