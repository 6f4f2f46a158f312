package brokers

import (
	"fmt"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// The settings in the comment of package sekaliamqp let watermill-amqp read a quorum queue's redelivery.
func Example_watermillAMQP() {
	config := amqp.NewDurableQueueConfig("amqp://localhost")
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	config.Publish.ConfirmDelivery = true
	config.Publish.ChannelPoolSize = 64

	headers := amqp091.Table{rabbit.UUIDHeader: "order-1", "x-delivery-count": int64(1)}
	msg, err := config.Marshaler.Unmarshal(amqp091.Delivery{Headers: headers})
	fmt.Println(msg.UUID, err)
	// Output: order-1 <nil>
}
