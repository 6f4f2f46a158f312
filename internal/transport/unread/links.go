// Package unread finds queues that an outbox sends to and that no one reads. The relay notes its topics in memory.
// Beside the relay, a watcher counts the queues of these topics, and records the unread ones for operators.
package unread

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// maxTopics limits the memory and the counts of a service that makes up its topics.
const maxTopics = 1000

// Sends is what a relay tells its watcher. It is safe for concurrent use.
type Sends struct {
	// Allowed names the topics and queues that may be unread.
	Allowed []string
	// Leads is true while the relay holds the lease.
	Leads atomic.Bool

	mu     sync.Mutex
	topics map[string]bool
}

// Note records that the broker has confirmed a message of a topic.
func (s *Sends) Note(topic string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.topics == nil {
		s.topics = make(map[string]bool)
	}
	if len(s.topics) < maxTopics {
		s.topics[topic] = true
	}
}

func (s *Sends) take() (topics map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	topics, s.topics = s.topics, nil

	return topics
}

// OutboxLink is embedded in an outbox, which it gives no exported name.
type OutboxLink struct{ linkedSends *Sends }

// LinkOutbox returns the value to embed.
func LinkOutbox(s *Sends) OutboxLink { return OutboxLink{s} }

func (l OutboxLink) outboxLink() OutboxLink { return l }

type linkedOutbox interface{ outboxLink() OutboxLink }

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
