// Package broker is the interface between Sekali and a message broker. You need it to write a transport for a broker that
// has no Watermill Pub/Sub, or to trace or measure a transport with a [Wrapper]. The [guide] covers the brokers that work
// already.
//
// # Writing a transport
//
// A transport delivers at least once, and may duplicate and reorder. It needs no retries, dead letters or
// deduplication: Sekali has them. It must never lose a message that it has confirmed.
//
//  1. Implement [Broker] in your own module. Its comments have the full contract. The names that it returns are stored
//     with claims and dead letters, so they must never change.
//  2. Call [SetDelivery] for each message that your subscriber delivers.
//  3. Classify the errors of your publishers, as below.
//  4. Run the conformance suite of [github.com/sekali-mq/sekali/middleware/broker/brokertest] on a real server.
//  5. Pass the Broker to service.OpenOn, or [Register] its URL scheme for service.Open.
//
// [This transport] is a small one to start from. It keeps its queues in memory.
//
// # Results of a publish
//
// The error that a [Publisher] returns for a message decides what the outbox does. If in doubt, return a plain error.
//
//	return               meaning                             the outbox
//	nil                  the message can no longer be lost   deletes its row
//	Refused.Errorf(...)  the broker does not take it         sets it aside
//	wraps ErrNoRoute     no queue takes it yet               keeps it until a queue does
//	wraps ErrFull        a queue is full for now             retries it
//	NotSent.Errorf(...)  the broker is unavailable           waits for the broker
//	any other error      it may be in its queues             sends it again, and the inbox skips the copy
//
// # Optional interfaces
//
//   - [Connector] tells an outage from a refused login. Without it, Start of package service waits only if
//     Subscribe does, and it cannot check the login of a service without handlers.
//   - [Declarer] creates queues at startup. Without it, they must exist, or be created on first use.
//   - [Counter] counts waiting messages. Without it, the web console shows no queue depths, and the purge does not
//     wait for uncollected dead letters.
//   - [Capable] announces expiration and replies. Without it, the outbox sets aside events that expire, and a reply
//     address must be a topic. It also announces selectors, and that the broker has no private queues.
//
// Sekali finds them with [As]. A decorator of a Broker must be a [Wrapper], or it hides them.
//
// The interfaces of this package never gain methods. Its structs may gain fields whose zero value changes nothing.
//
// # Operators
//
// The CLI needs no code of your transport. Each consumer records in its database where its retries wait, and how many
// messages a Counter reports. The command status reads that, and a running service sends the CLI's redrives.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md
// [This transport]: https://github.com/sekali-mq/sekali/tree/main/internal/testing/inttest/contract/testdata/transport
package broker
