// Package once keeps a warning from being repeated for each message.
package once

import (
	"maps"
	"slices"
	"sync"
)

// maxKeys limits the memory of a Set, because keys can come from messages, and the names of temporary topics never repeat.
const maxKeys = 10_000

// Set remembers the subjects that have had their warning. The zero value is empty and ready to use, and a Set is safe for
// concurrent use.
//
//	if warned.First(topic) {
//		log.Warn("no queue takes a topic", "topic", topic)
//	}
type Set[K comparable] struct {
	mu   sync.RWMutex
	seen map[K]bool
}

// First adds a key, and reports whether it is new. A full Set begins anew, so each key gets at least one warning.
func (s *Set[K]) First(key K) bool {
	return s.FirstWithin(maxKeys+1, key)
}

// FirstWithin is First for keys that a producer controls, and could flood the log with. Only limit keys count as new.
func (s *Set[K]) FirstWithin(limit int, key K) bool {
	s.mu.RLock()
	known := s.seen[key]
	s.mu.RUnlock()
	if known {
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.seen[key] || len(s.seen) >= limit {
		return false
	}
	if s.seen == nil || len(s.seen) >= maxKeys {
		s.seen = make(map[K]bool)
	}
	s.seen[key] = true

	return true
}

// All returns the keys in no particular order.
func (s *Set[K]) All() []K {
	s.mu.RLock()
	defer s.mu.RUnlock()

	return slices.Collect(maps.Keys(s.seen))
}
