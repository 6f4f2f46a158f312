// Package producers sends messages with the real clients of other languages: the programs of
// examples/producers, and Spring's JmsTemplate, RabbitTemplate and Kafka templates. A service that follows the
// guides must handle each message once.
package producers
