package rabbit

import (
	"context"
	"log/slog"

	amqp "github.com/rabbitmq/amqp091-go"
)

// warnOfOrderRisks names the arguments of a queue that undo what a service with its retries in the database has asked for.
// It also notes a single active consumer, because reading the arguments is costly.
func (s *subscription) warnOfOrderRisks(ctx context.Context) {
	s.soleConsumer = s.dropin != nil && s.dropin.InOrder
	oneLoop := s.stored && s.owner.config.Concurrency == 1
	if s.keyLanes == nil && !oneLoop {
		return
	}
	args := s.owner.conn.consume.readArguments(ctx, s.queue)
	if s.keyLanes != nil && args["x-queue-type"] != "classic" {
		s.noteAbsentPriority(ctx)
	}
	if args == nil {
		return
	}

	singleActive, _ := args[amqp.SingleActiveConsumerArg].(bool)
	if s.keyLanes == nil {
		s.soleConsumer = singleActive
		s.owner.conn.soleReaders.Set(s.queue, singleActive)
		return
	}

	if args["x-max-priority"] != nil {
		s.log.WarnContext(ctx, "the queue has x-max-priority, so an urgent message overtakes the earlier ones of its lane: "+
			"give all messages of a lane the same priority")
	}
	if limit, declared := (declaration{quorum: args}).deliveryLimit(); declared && limit >= 0 && limit <= suspectReturns {
		s.log.WarnContext(ctx, "the queue has an x-delivery-limit below 3, so the broker can drop a returned message "+
			"before it has moved to the database: use a queue with a higher limit")
	}
	if !singleActive && args["x-queue-type"] == "quorum" {
		s.log.InfoContext(ctx, "the queue has no x-single-active-consumer, so its lanes keep their order through failures of "+
			"instances, but not through the loss of a broker node")
	}
}

// noteAbsentPriority names the setting that keeps the producers of a lane in order on RabbitMQ 4.3. Only they can correct it: the
// broker has reordered the messages before it delivers them, and no priority that Sekali could send matches all clients.
func (s *subscription) noteAbsentPriority(ctx context.Context) {
	conn, err := s.owner.conn.consume.get(ctx)
	if err != nil || !versionOf(conn.Properties["version"]).ranksAbsentPriority() {
		return
	}

	s.log.InfoContext(ctx, "on this broker's quorum queues, a message without a priority overtakes one with the priority 0, "+
		"which Spring AMQP and kombu send: if they share a lane with other producers, call setPriority(null) in Spring, "+
		"and pass priority=None to kombu")
}

// notePriority warns when a queue with key lanes delivers its second priority. From RabbitMQ 4 on, every quorum queue obeys
// priorities, so the start cannot know this.
func (k *keyLanes) notePriority(log *slog.Logger, priority uint8) {
	if k.firstPriority == nil {
		k.firstPriority = new(priority)
	}
	if priority != *k.firstPriority && !k.warnedOfPriorities {
		k.warnedOfPriorities = true
		log.Warn("the messages have different priorities, so one can overtake the earlier messages of its lane: " +
			"give all messages of a lane the same priority")
	}
}
