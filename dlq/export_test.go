package dlq

import "time"

// SetPublishTimeout replaces the limit of one publish of a redrive.
func (l *Letters) SetPublishTimeout(limit time.Duration) { l.publishTimeout = limit }

// Selection is the result of Select.
type Selection = selection

// Query is the argument of Search.
type Query = searchQuery

// KindOf returns the kind for a letter's queue, reason and shape.
func KindOf(l *Letter) string { return l.kind() }
