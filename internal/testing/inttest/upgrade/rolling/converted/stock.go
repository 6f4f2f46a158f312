//go:build !pair

package main

import "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"

var (
	newPublisher  = amqp.NewPublisher
	newSubscriber = amqp.NewSubscriber
)
