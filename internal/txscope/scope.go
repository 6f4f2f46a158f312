// Package txscope has what the outbox remembers for the length of one transaction. It finds that from a handler's
// context, or from the transaction alone: a copy of a Watermill message has no context.
package txscope

import (
	"context"
	"crypto/sha256"
	"sync"
)

// Key is the context key of a handler's *Scope.
type Key struct{}

// Scope is one transaction. The zero value is one without a handler.
type Scope struct {
	// Handler is the context of the run, or nil.
	Handler context.Context //nolint:containedctx // for its values
	// Caller is the context that began the run, or nil. For InTx inside a handler, it has that handler's claim.
	Caller context.Context //nolint:containedctx // for its values
	// Service is that of the inbox, or "".
	Service string
	// Observing is true in mode Observe.
	Observing bool
	// Original is the stored fingerprint of the message that an observed duplicate is a copy of, or nil.
	Original []byte
	// Checked has the names of the outboxes that were found in this database. The runs of an inbox share it.
	Checked *sync.Map
	// Published belongs to the outbox.
	Published Published

	mu       sync.Mutex
	messages []context.Context
	bound    []any
	ended    bool
}

// Published is what a transaction has published so far. Lock it first.
type Published struct {
	sync.Mutex

	// Incoming has the contexts of the handled messages, by the ids that can be inherited from them.
	Incoming map[string]context.Context
	// Derived counts the derived ids by topic.
	Derived map[string]int
	// Chosen has the writes of each id that the sender chose.
	Chosen map[Event][]Write
}

// Event is an id on a topic.
type Event struct{ Topic, ID string }

// Write is one row of an event.
type Write struct {
	Content [sha256.Size]byte
	Timer   bool
	Name    string
}

// From returns the scope of a handler's context, or nil.
func From(ctx context.Context) *Scope {
	s, _ := ctx.Value(Key{}).(*Scope)
	return s
}

// Handling records the context of a message in the scope that handles it, if there is one.
func Handling(message context.Context) {
	if s := From(message); s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.messages = append(s.messages, message)
	}
}

// Open reports whether s is the transaction of a handler that still runs. s may be nil.
func (s *Scope) Open() bool {
	if s == nil {
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.ended
}

// Messages returns what Handling has recorded. Of two contexts of one message, the later has more values.
func (s *Scope) Messages() []context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.messages
}
