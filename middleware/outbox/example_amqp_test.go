package outbox_test

import (
	"context"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// bookkeeper has a handler for rabbit.Handle.
type bookkeeper struct{ out *outbox.Outbox }

func (b *bookkeeper) book(ctx context.Context, d amqp.Delivery) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "INSERT INTO payments (event) VALUES ($1)", string(d.Body)); err != nil {
		return err
	}
	// NewMessageWithContext, because ctx has the transaction.
	return b.out.Publish("payments.booked", message.NewMessageWithContext(ctx, watermill.NewUUID(), d.Body))
}

// A handler for rabbit.Handle. See examples/payments for the whole program.
func ExampleOutbox_Publish_amqp() {
	out, shop := openDemo() // on SQLite
	defer shop.close()
	b := &bookkeeper{out}

	for range 2 { // the broker delivers the payment twice
		shop.handle("payment-1", func(msg *message.Message) error {
			return b.book(msg.Context(), amqp.Delivery{Body: []byte("250 cents")})
		})
	}
	shop.relayAll(printSent)
	// Output: sent to payments.booked: 250 cents
}
