package cli

import (
	"context"
	"encoding/json"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/service"
)

// Change is an event of an order.
type Change struct {
	Order   string
	Version int64
}

func handleInOrder(app *service.App, apply func(context.Context, Change) error) service.Topic[Change] {
	changes := service.Topic[Change]{Name: "orders.changes", Group: func(c Change) string { return c.Order }}
	service.Handle(app, changes, apply, service.Options{Order: &service.OrderConfig{}})

	return changes
}

func publishNumbered(ctx context.Context, ch *amqp.Channel, c Change) error {
	body, err := json.Marshal(c) //nolint:musttag // the fields have Go's names
	if err != nil {
		return err
	}

	return ch.PublishWithContext(ctx, "", "orders.changes", true, false, amqp.Publishing{
		Body: body, DeliveryMode: amqp.Persistent,
		Headers: amqp.Table{
			"event_id":     fmt.Sprint(c.Order, "/", c.Version),
			"sekali_group": c.Order, "sekali_number": c.Version,
		},
	})
}
