package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// firstLimit limits a transaction of the relay, until the database has proved to be slower.
const firstLimit = 8 * time.Second

// failover is what a relay remembers about failures of its database.
type failover struct {
	limit     time.Duration // of a transaction
	undeleted []*row        // were sent
}

// limitedStep is step, but leaves an unresponsive server. The limit grows, so that a slow server can still finish.
func (r *relay) limitedStep(ctx context.Context) (idle time.Duration, err error) {
	limit, began := max(r.failover.limit, firstLimit), time.Now()
	r.db = r.outbox.db.WithTimeout(limit)
	r.table.db = r.db
	r.parked.db = r.db
	if err = r.deleteSent(ctx); err == nil {
		idle, err = r.step(ctx)
	}

	switch {
	case errors.Is(err, sqldb.ErrUnresponsive):
		r.failover.limit = min(2*limit, stepTimeout)
	case err == nil:
		r.failover.limit = min(limit, max(limit*9/10, 2*time.Since(began)))
	}
	return idle, err
}

// deleteSent repeats a DELETE that failed. Until it succeeds nothing is sent, or a read-only database would make the
// relay send one page again and again.
func (r *relay) deleteSent(ctx context.Context) error {
	if len(r.failover.undeleted) == 0 {
		return nil
	}

	ctx, cancel := lasting(ctx)
	defer cancel()
	if err := r.remove(ctx, r.failover.undeleted); err != nil {
		return fmt.Errorf("messages were sent and cannot be deleted: %w", err)
	}
	r.failover.undeleted = nil
	return nil
}
