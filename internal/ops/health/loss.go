package health

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// readLosses reports the latest loss of commits that a service has noticed, unless a recovery has taken it over. Any
// consumer may have lost claims, so each has a problem until its horizon has passed the loss.
func (h *Health) readLosses(ctx context.Context, d system.Database, consumers []inbox.Consumer) error {
	at, err := unrecoveredLoss(ctx, d)
	for _, c := range consumers {
		if c.Horizon.Before(at) {
			p := problem.Problem{Area: problem.InSent, Kind: problem.KindMissing, Database: d.Name, Consumer: c.Name}
			h.losses.Addf(p, "%s: its database lost commits before %s, as after a failover or restore (or a test's "+
				"reset, see "+advice.Manual+"guides/testing.md#reset-the-database). Let the producers resend the "+
				"messages of that time, and run: %s", c.Name, utc(at), recovery.AcceptLoss(c.Name).In(d.Name))
		}
	}

	return err
}

// unrecoveredLoss returns when the loss was noticed, or the zero time.
func unrecoveredLoss(ctx context.Context, d system.Database) (time.Time, error) {
	actions, ok := inboxlink.Of(d.Inbox).Store.(driver.HistoryStore)
	if !ok {
		return time.Time{}, nil
	}
	losses, err := actions.History(ctx, audit.ActionLoss)
	if err != nil || len(losses) == 0 {
		return time.Time{}, err
	}

	var restore recovery.Restore
	store, err := d.SentStore(ctx)
	if store != nil {
		restore, err = store.Restore(ctx)
	}
	if err != nil || !restore.Changed.Before(losses[0].At) {
		return time.Time{}, err
	}

	return losses[0].At, nil
}
