// Package unread finds queues that an outbox sends to and that no one reads. The relay notes its topics in memory.
// Beside the relay, a watcher counts the queues of these topics, and records the unread ones for operators.
package unread

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Probe is the optional interface of a transport that can ask its broker about the queues of a topic.
type Probe interface {
	// Pattern returns what matches the queues that get a topic, or "" if the broker cannot tell.
	Pattern(topic string) string
	// Count counts the existing queues that match a pattern or a name. A lasting refusal is errors.ErrUnsupported.
	Count(ctx context.Context, pattern string) (map[string]broker.Count, error)
}
