//go:build !pair

package main

import (
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
)

var (
	newPublisher  = amqp.NewPublisher
	newSubscriber = amqp.NewSubscriber

	// lane is nil, because the release of format 6 has no service.NoLane.
	lane func(*message.Message) string
)
