package outboxlink

import (
	"sync"
	"sync/atomic"
)

// MaxTopics limits the memory and the counts of a service that makes up its topics.
const MaxTopics = 1000

// Sends is what a relay tells the watcher in package unread. It is safe for concurrent use.
type Sends struct {
	// Allowed names the topics and queues that may be unread.
	Allowed []string
	// Leads is true while the relay holds the lease.
	Leads atomic.Bool
	// TopicSet has the topics of which the broker has confirmed a message.
	TopicSet
}

// TopicSet collects up to MaxTopics topics. It is safe for concurrent use.
type TopicSet struct {
	mu     sync.Mutex
	topics map[string]bool
}

// Note adds a topic.
func (s *TopicSet) Note(topic string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.topics == nil {
		s.topics = make(map[string]bool)
	}
	if len(s.topics) < MaxTopics {
		s.topics[topic] = true
	}
}

// Take returns the topics that were noted since its last call.
func (s *TopicSet) Take() map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	topics := s.topics
	s.topics = nil

	return topics
}
