package outbox_test

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A payment and its shipment both have the order's ID. So the order ships once, even if a job also sends the shipment.
func ExampleDeclare() {
	out, shop := openDemo() // on SQLite
	defer shop.close()

	const order = "order-1"
	shop.handle(order, func(ctx context.Context) error {
		ship := message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte("lamp"))
		ship.Metadata.Set("event_id", order)
		outbox.Declare(ship, "event_id") // otherwise the outbox takes it for a copied header, and replaces it
		return out.Publish("shipments", ship)
	})

	shop.relayAll(func(topic string, msg *message.Message) error {
		fmt.Println(topic, msg.Metadata.Get("event_id"))
		return nil
	})
	// Output: shipments order-1
}
