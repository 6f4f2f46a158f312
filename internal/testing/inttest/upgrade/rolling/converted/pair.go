//go:build pair

package main

import "github.com/sekali-mq/sekali/router/sekaliamqp"

var (
	newPublisher  = sekaliamqp.NewPublisher
	newSubscriber = sekaliamqp.NewSubscriber
)
