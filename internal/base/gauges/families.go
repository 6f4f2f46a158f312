package gauges

import "slices"

const seconds = "s"

var (
	ofService  = []string{"database", "service"}
	ofConsumer = with(ofService, "consumer")
	ofQueue    = with(ofConsumer, "queue")
)

// The metrics. Their names differ from those that a process records itself, so that no query counts anything twice.
var (
	Healthy  = &Family{"sekali.healthy", "", "1 if everything was read, and there is no problem.", []string{"scope"}}
	Problems = &Family{"sekali.problems", "", "Problems that sekali status reports.", with(ofQueue, "kind", "part")}

	Instances      = &Family{"sekali.service.instances", "", "Running instances of the service.", ofService}
	QueueInstances = &Family{"sekali.queue.instances", "", "Instances that run the queue's consumer.", ofQueue}
	Waiting        = &Family{"sekali.queue.waiting", "", "Messages that wait in the queue.", ofQueue}
	Retrying       = &Family{"sekali.queue.retrying", "", "Messages that wait for a retry.", ofQueue}
	DeadLetters    = &Family{"sekali.queue.dead_letters", "", "Open dead letters.", with(ofQueue, "state")}
	DeadLetterAge  = &Family{"sekali.queue.dead_letter.age", seconds, "Age of the oldest collected letter.", ofQueue}
	Rate           = &Family{"sekali.queue.messages_per_second", "", "Recent rate by outcome.", with(ofQueue, "outcome")}
	Delay          = &Family{"sekali.queue.delay", seconds, "How long a new message would wait.", ofQueue}
	Unread         = &Family{"sekali.queue.unread", "", "Sent messages in a queue without a consumer.", with(ofService, "queue")}
	RequestRate    = &Family{"sekali.endpoint.requests_per_second", "", "Recent rate by outcome.", with(ofConsumer, "outcome")}

	OutboxWaiting = &Family{"sekali.system.outbox.waiting", "", "Messages that are not sent yet.", ofService}
	OutboxAge     = &Family{"sekali.system.outbox.age", seconds, "Age of the oldest unsent message.", ofService}
	OutboxAside   = &Family{"sekali.system.outbox.aside", "", "Messages that were refused, have long had no queue, or await a recovery.", ofService}
	Uncertain     = &Family{"sekali.system.uncertain_calls", "", "Calls that an operator has to resolve.", ofConsumer}
	OrderGroups   = &Family{"sekali.system.order.waiting_groups", "", "Groups that wait for a number.", ofConsumer}
	OrderHeld     = &Family{"sekali.system.order.held", "", "Messages that are held until their turn.", ofConsumer}
	OrderAge      = &Family{"sekali.system.order.age", seconds, "Age of the oldest held message.", ofConsumer}
)

// Families lists the metrics.
var Families = []*Family{
	Healthy, Problems, Instances, QueueInstances, Waiting, Retrying, DeadLetters, DeadLetterAge, Rate,
	OutboxWaiting, OutboxAge, OutboxAside, Uncertain, OrderGroups, OrderHeld, OrderAge, Delay, Unread, RequestRate,
}

func with(labels []string, more ...string) []string { return slices.Concat(labels, more) }
