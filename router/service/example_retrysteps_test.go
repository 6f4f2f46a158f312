package service_test

import (
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// On RabbitMQ without StoredRetries, each backoff delay has a retry queue, so fewer delays need fewer queues.
func ExampleConfig_fewerQueues() {
	config := service.Config{Name: "stock"}
	config.Router.Topology = &rabbit.Topology{RetrySteps: []time.Duration{10 * time.Second, 10 * time.Minute}}

	for _, delay := range config.Router.Topology.RetrySteps {
		fmt.Println(rabbit.RetryQueue("orders", delay))
	}
	// Output:
	// orders.retry.10s
	// orders.retry.10m
}
