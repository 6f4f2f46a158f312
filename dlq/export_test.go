package dlq

import (
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
)

// SetPublishTimeout replaces the limit of one publish of a redrive.
func (l *Letters) SetPublishTimeout(limit time.Duration) { l.publishTimeout = limit }

// Selection is the result of Select.
type Selection = query.Selection

// Query is the argument of Search.
type Query = query.Query

// KindOf returns the kind for a letter's queue, reason and shape.
func KindOf(l *Letter) string { return dead.KindOf(l) }
