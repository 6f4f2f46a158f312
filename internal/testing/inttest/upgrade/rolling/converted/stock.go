//go:build !pair

package main

import (
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"

	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// allowedLoss accepts watermill-amqp's publisher, which does not notice an event that no queue takes.
const allowedLoss = service.LossUnrouted

var newPublisher = amqp.NewPublisher

func newSubscriber(config amqp.Config, logger watermill.LoggerAdapter) (*amqp.Subscriber, error) {
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	return amqp.NewSubscriber(config, logger)
}
