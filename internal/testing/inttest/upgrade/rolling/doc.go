// Package rolling upgrades a service from the previous release to the checkout and rolls it back, under load,
// with duplicates and crashes. No effect may be lost, doubled or out of order. It needs the build tag "long".
//
// The program in service runs on RabbitMQ, and migrates under load, also as a role that is not the owner.
// The program in bank shares stored lanes on Kafka and Artemis.
// The program in converted moves from watermill-amqp to package sekaliamqp, and back. It also upgrades on sekaliamqp.
// The program in depot hands over stored retries, lanes, dead letters and bodies in parts, on RabbitMQ, ActiveMQ and NATS.
// It also moves to Config.Exchange.
package rolling
