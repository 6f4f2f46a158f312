// Package springtest runs Spring's JmsTemplate, RabbitTemplate and Kafka templates against a service that follows
// the guides. The package has no code besides the tests.
package springtest
