package inboxlink

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Retirements has the time of each retirement, by consumer.
type Retirements map[string]time.Time

// Has reports whether a consumer is retired.
func (r Retirements) Has(consumer string) bool { return !r[consumer].IsZero() }

// Retired returns the consumers that an operator has retired, and that have not run since.
func Retired[T Owner](ctx context.Context, box private.Linked[T]) (Retirements, error) {
	store, ok := Of(box).Store.(sqldb.InboxStore)
	if !ok {
		return nil, nil
	}

	return store.Retirements(ctx)
}
