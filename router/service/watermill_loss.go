package service

import "github.com/sekali-mq/sekali/internal/delivery/watermillcheck"

// Loss names what one of Watermill's Pub/Subs is known to lose. [App.Run] refuses such a Pub/Sub, and names the fix. If you
// must keep it, accept the loss in Config.AllowLoss, for all subscribers and publishers of the service:
//
//	service.Config{Name: "shop", AllowLoss: service.LossUnrouted | service.LossOfOrder}
type Loss uint8

const (
	// LossUnrouted accepts watermill-amqp's publisher. It drops each event for which no queue is bound yet, as before the
	// first deploy of a reader. Package sekaliamqp keeps such events.
	LossUnrouted = Loss(watermillcheck.LossUnrouted)
	// LossOnFailover accepts a Kafka publisher whose RequiredAcks is sarama.WaitForLocal, which is Sarama's default. A
	// partition that changes its leader can lose the last events.
	LossOnFailover = Loss(watermillcheck.LossOnFailover)
	// LossOnRestart accepts a GoChannel as a publisher, as in a test, and a subscriber on core NATS. Their messages are only
	// in memory, so a restart loses them.
	LossOnRestart = Loss(watermillcheck.LossOnRestart)
	// LossAtDeliveryLimit accepts watermill-amqp's subscriber on a quorum queue. About ten restarts of a paused consumer use
	// up the default delivery limit of its prefetched messages. A policy with a dead letter exchange or a high
	// delivery-limit prevents that, but the start cannot see policies.
	LossAtDeliveryLimit = Loss(watermillcheck.LossAtDeliveryLimit)
	// LossOfOrder accepts Config.Lane on Redis, on NATS, and on a queue of RabbitMQ without a single active consumer. These
	// spread a lane's messages over all instances, so the order holds only while one instance runs. On Redis and NATS, a
	// restart can change it, too.
	LossOfOrder = Loss(watermillcheck.LossOfOrder)
)
