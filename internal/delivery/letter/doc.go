// Package letter has everything that the other packages must agree on when a message is published again: as a retry, as a
// dead letter, or by a redrive to the queue that it came from.
//
// It has the rule which headers of an inbound.AMQP may be sent again (Outgoing). Their names are in package wire.
// Breaking that rule loses messages:
//
//   - With an old x-death, RabbitMQ sees a cycle of dead letters and drops the message.
//   - CC routes copies to other queues once more.
//   - An expiration deletes a dead letter from the queue in which it waits.
//   - The user-id of someone else closes the channel.
package letter
