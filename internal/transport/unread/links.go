// Package unread finds queues that an outbox sends to and that no one reads. The relay notes its topics in memory.
// Beside the relay, a watcher counts the queues of these topics, and records the unread ones for operators.
package unread

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Probe asks a broker about the queues of a topic.
type Probe interface {
	// Pattern returns what matches the queues that get a topic, or "" if the broker cannot tell.
	Pattern(topic string) string
	// Count counts the existing queues that match a pattern or a name. A lasting refusal is errors.ErrUnsupported.
	Count(ctx context.Context, pattern string) (map[string]broker.Count, error)
}

// BrokerLink is embedded in a broker, which it gives no exported name.
type BrokerLink struct{ probe Probe }

// LinkBroker returns the value to embed.
func LinkBroker(p Probe) BrokerLink { return BrokerLink{p} }

func (l BrokerLink) brokerLink() BrokerLink { return l }

type linkedBroker interface{ brokerLink() BrokerLink }
