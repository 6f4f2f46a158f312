// Package rolling upgrades a service from the previous release to the checkout and rolls it back, under load,
// with duplicates and crashes. No effect may be lost, doubled or out of order. It needs the build tag "long".
//
// The program in service runs on RabbitMQ, and follows docs/upgrading.md, also as a role that is not the owner.
// The program in bank shares stored lanes on Kafka and Artemis.
// The program in converted moves from watermill-amqp to package sekaliamqp, and back. It also upgrades on sekaliamqp.
// The program in depot moves its retries from RabbitMQ, ActiveMQ and NATS to the database, and goes back by each way of
// docs/upgrading.md. It also upgrades with stored retries and lanes.
package rolling
