// Package springtest runs Spring's JmsTemplate and RabbitTemplate against a service that follows the guides. The
// package has no code besides the tests.
package springtest
