// Package brokertest is the conformance suite for transports, and for a Watermill Pub/Sub behind package router/pubsub.
// Use it to check that a transport of your own, or a Pub/Sub with your settings, loses no messages. Call [Run] from a test,
// on a real broker:
//
//	func TestConformance(t *testing.T) {
//		c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: time.Second}
//		if c.Address == "" {
//			server := startServer(t)
//			c.Address, c.Stop, c.Start = server.URL(), server.Stop, server.Start
//		}
//
//		brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
//			return mybroker.New(c.Address, service)
//		}, c)
//	}
//
// The suite publishes as the outbox does: it repeats a message until it is confirmed. From then on, the message must
// be delivered until it is acknowledged. The tests find lost nacks, changed headers, dropped copies, retries that reach
// other services, and shutdowns that interrupt handlers.
//
// # Fault injection
//
// The tests with faults need a field of [Config], and are skipped without it:
//
//	Address      a consumer process is killed while it holds messages
//	AckTimeout   a consumer holds messages for longer than that, and then nacks, closes or is killed
//	Stop, Start  the server is unavailable during a redrive, and is restarted
//
// For a kill, the suite runs your test again in a child process. There, [ParentAddress] returns Config.Address, so
// that the test connects to the server of its parent, and starts none.
//
// # The recipes
//
// The recipes for Kafka, NATS JetStream and watermill-sql in examples/brokers pass the whole suite, and their tests
// show how to start and stop a server. Run them in a clone, with PostgreSQL's server installed:
//
//	scripts/services run postgres -- go -C examples/brokers test -tags long ./...
package brokertest
