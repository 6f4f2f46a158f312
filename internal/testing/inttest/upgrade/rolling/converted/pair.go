//go:build pair

package main

import (
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	newPublisher  = sekaliamqp.NewPublisher
	newSubscriber = sekaliamqp.NewSubscriber
	lane          = service.NoLane
)
