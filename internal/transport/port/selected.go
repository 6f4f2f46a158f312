package port

import "sync"

// SelectorNoter is the optional interface of a transport that creates a queue differently if selectors share it.
type SelectorNoter interface {
	// NoteSelector comes before broker.Declarer's Declare.
	NoteSelector(queue string)
}

// SelectorNotes is a SelectorNoter. The zero value has no queues.
type SelectorNotes struct{ names sync.Map }

// NoteSelector implements SelectorNoter.
func (s *SelectorNotes) NoteSelector(queue string) { s.names.Store(queue, true) }

// Has reports whether a handler reads the queue with a selector.
func (s *SelectorNotes) Has(queue string) bool {
	_, ok := s.names.Load(queue)
	return ok
}
