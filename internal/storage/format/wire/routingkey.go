package wire

import "strings"

// Keeping says whether a redrive can reach its RabbitMQ queue, and no other, under the message's first routing key.
//
// The first exchange would deliver to all its queues again. The default exchange delivers to the queue that the routing
// key names, and to those in the header BCC. So a redrive with the first key and its queue in BCC is right, unless
// another queue has that key as its name.
type Keeping int

// The results of KeepingOf.
const (
	// KeyIsQueue means that the key is the name of the queue, so an ordinary redrive keeps it.
	KeyIsQueue Keeping = iota
	// KeyIsSafe means that no queue can have the key as its name.
	KeyIsSafe
	// KeyNeedsCheck means that the key can be kept if the broker says that no queue has this name.
	KeyNeedsCheck
	// KeyIsUnusable means that the key is too long for AMQP, or is the address of a client that waits for a reply.
	KeyIsUnusable
)

// KeepingOf says how a redrive to a queue can keep a routing key.
func KeepingOf(queue, routingKey string) Keeping {
	const maxRoutingKey = 255

	switch {
	case routingKey == queue:
		return KeyIsQueue
	case routingKey == "":
		return KeyIsSafe
	case len(routingKey) > maxRoutingKey, strings.HasPrefix(routingKey, "amq.rabbitmq.reply-to"):
		return KeyIsUnusable
	}

	return KeyNeedsCheck
}
