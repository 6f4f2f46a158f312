// Package router has the [Config] of a service's transport and consumers: the mapping of topics to queues, the prefetch, the
// timeouts and the retry policy. It is the field Router of the Config of package
// [github.com/sekali-mq/sekali/router/service], whose comment says what happens to a message.
//
// The packages below this one are the transports:
//
//   - [github.com/sekali-mq/sekali/router/rabbit]: RabbitMQ
//   - [github.com/sekali-mq/sekali/router/sekaliamqp]: RabbitMQ, with the configuration of watermill-amqp
//   - [github.com/sekali-mq/sekali/router/kafka]: Apache Kafka
//   - [github.com/sekali-mq/sekali/router/activemq]: ActiveMQ Classic
//   - [github.com/sekali-mq/sekali/router/artemis]: Apache Artemis
//   - [github.com/sekali-mq/sekali/router/pubsub]: any Watermill Pub/Sub
package router
