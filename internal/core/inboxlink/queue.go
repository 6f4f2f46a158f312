package inboxlink

import (
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// QueueInfo describes a consumer's queue for its registration.
type QueueInfo struct {
	// VirtualHost of RabbitMQ. The consumer's name is then refused to queues of other hosts, and the queue to a second
	// consumer of the service. Defaults to none.
	VirtualHost string
	// DeadLetterQueue is where the operators' tools count its dead letters. Defaults to none: nothing is recorded.
	DeadLetterQueue string
	// OtherDeadLetterQueues are those to which the broker itself moves messages. Defaults to none.
	OtherDeadLetterQueues []string
	// Broker names the broker, unless it is RabbitMQ. Defaults to none.
	Broker string
	// Selector is the JMS message selector with which the consumer reads a shared queue. Defaults to none.
	Selector string
	// Traits is an opaque text that describes the transport. The stack sets it. Defaults to none.
	Traits string
	// RetrySteps are the consumer's delays. The tools look for retry queues of these names, which an earlier release may
	// have filled. Defaults to none.
	RetrySteps []time.Duration
	// TakenOver is driver.Consumer.TakenOver. The inbox sets it.
	TakenOver string
	// StoredTopic is driver.Consumer.StoredTopic for a consumer that has no row yet. The inbox corrects it for any other.
	// Defaults to none: the new row stores the queue.
	StoredTopic string
	// Derives says that this process has outbox.Config.KeepSent. Its name in Processes shows that. Defaults to false.
	Derives bool
}

// IsHandWired reports whether a consumer has last run outside of a service, in a program with its own router or consume loop.
// Such a program records no table for its retries, and no other broker than RabbitMQ, which it does not name.
func IsHandWired(c driver.Consumer, t driver.Topology) bool {
	return c.Queue != "" && !wire.OfApplication(c.Queue) && traits.Recorded(t).CopiesPassRabbitMQ()
}

// HadOwnQueues reports whether a hand-wired consumer has had queues for retries and dead letters, which can still have
// messages. The claim alone, as in Inbox.Do or in the middleware of 44de440e, has none.
func HadOwnQueues(c driver.Consumer, t driver.Topology) bool {
	return IsHandWired(c, t) && len(t.DeadLetterQueues) > 0
}
