package service_test

import (
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// Exchanges and queues that have their names already.
func ExampleConfig() {
	key := func(topic string) string { return topic + "-key" }
	config := service.Config{Name: "shop", Concurrency: 1, Router: router.Config{Topics: rabbit.Topics{
		ExchangeKind: "direct", RoutingKey: key, BindingKey: key,
		Exchange: func(topic string) string { return topic + "-exchange" },
		Queue:    func(topic string) string { return topic + "-queue" },
	}}}
	_ = config
}
