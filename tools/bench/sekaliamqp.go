package main

import (
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/sekaliamqp"
)

// The rows are added here, because -against leaves this file out for a commit without package sekaliamqp.
func init() {
	for _, on := range watermillDatabases {
		own := on.watermillRow("sekaliamqp", "router/sekaliamqp", watermillService(sekaliSubscriber))
		systems = append(systems, withDistant(own, own.afterKill())...)
	}
}

func sekaliSubscriber(config wamqp.Config) (message.Subscriber, error) {
	return sekaliamqp.NewSubscriber(config, nil)
}
