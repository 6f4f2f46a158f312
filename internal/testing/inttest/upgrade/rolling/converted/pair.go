//go:build pair

package main

import "github.com/sekali-mq/sekali/router/sekaliamqp"

const allowedLoss = 0

var (
	newPublisher  = sekaliamqp.NewPublisher
	newSubscriber = sekaliamqp.NewSubscriber
)
