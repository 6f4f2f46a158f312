package order

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// CountWaiting sums the Stats of all consumers, for metrics.
func (s *Store) CountWaiting(ctx context.Context) (groups, held int64, oldest time.Time, err error) {
	if s == nil { // as service.App.Order returns it
		return 0, 0, oldest, sqldb.ErrNoOrderTable
	}

	all, err := private.Of(s).Stats(ctx)
	for _, c := range all {
		groups, held = groups+c.Groups, held+c.Held
		if c.Held > 0 && (oldest.IsZero() || c.Since.Before(oldest)) {
			oldest = c.Since
		}
	}

	return groups, held, oldest, err
}
