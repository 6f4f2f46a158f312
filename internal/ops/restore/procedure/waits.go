package procedure

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// quietCounted is how long a consumer gets to finish after its queue was empty: no broker counts running handlers.
const quietCounted = 2 * time.Second

// awaitRelay waits until the present rows of some topics have left an outbox. A relay keeps a message only after the
// broker's confirm, so until then the kept messages lack some that were delivered.
func awaitRelay(ctx context.Context, s step, d system.Database, topics []string, risk string) error {
	store, err := d.SentStore(ctx)
	if store == nil || len(topics) == 0 {
		return err
	}

	// The outbox is mostly empty. A first count up to a distant time then saves reading the database's clock.
	n, err := store.Unsent(ctx, topics, time.Now().AddDate(1, 0, 0))
	var bounds recovery.Bounds
	if n > 0 {
		bounds, err = store.Bounds(ctx)
	}
	if err != nil {
		return d.Unreachable(system.PartDatabase, err)
	}
	if n == 0 {
		return nil
	}

	return s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		n, err := store.Unsent(ctx, topics, bounds.Now)
		if err != nil || n == 0 {
			return nil, err
		}
		return advice.Textf("The outbox of %s has %s to send: see %s", d.Name, advice.Plural(n, "message"), advice.Status), nil
	})
}

// awaitHandled waits until the consumers have accounted for each planned message, except for those that over accepts.
func awaitHandled(ctx context.Context, s step, plans []*replay.Plan, over replay.Filter, risk string) error {
	return s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var pending []advice.Text
		for _, plan := range plans {
			n, retrying, err := plan.Outstanding(ctx, over)
			if err != nil {
				return nil, plan.Site.Unreachable(system.PartDatabase, err)
			}
			if n > 0 {
				pending = append(pending, plan.Lags(ctx, n, retrying))
			}
		}
		return advice.Join(pending, "; "), nil
	})
}

// hasArrived reports whether a message has reached its consumer, if only to fail.
func hasArrived(_ *replay.Plan, m *reconcile.Kept) bool {
	return m.State.Accounted() || m.State == reconcile.Retrying
}

// listUnhandled returns plans of the messages that consumers have not accounted for. It sends nothing, so it ignores
// a replay's refusals. It fails if a database is unreachable, but does without the broker. only may be nil.
func listUnhandled(ctx context.Context, in incident, sel reconcile.Selection, only replay.Filter) ([]*replay.Plan, error) {
	sel.AllSources = in.config.skips(stepPublishers)
	result, err := replay.Run(ctx, in.system, sel, replay.Config{DryRun: true, Intact: true, Force: true, Only: only})
	if err != nil && !errors.Is(err, replay.ErrRefused) {
		return nil, err
	}

	unread := filter(result.Unknown, func(u system.Unknown) bool { return u.Kind != system.TheBroker })

	return result.Plans, firstUnknown(unread)
}

// whyNotRunning says why a consumer takes no messages, or returns nil if it does. Only heartbeats since a time count.
func whyNotRunning(ctx context.Context, d system.Database, consumer string, since time.Time) (advice.Text, error) {
	if d.Inbox == nil {
		return nil, nil
	}
	row, _, err := d.Inbox.Consumer(ctx, consumer)
	if err != nil {
		return nil, err
	}
	if row.Paused() {
		return advice.Textf("is paused: %s", advice.Resume.With(consumer).Why()), nil
	}

	processes, err := d.Inbox.Processes(ctx)
	runs := func(p inbox.Process) bool {
		return p.Consumer == consumer && history.Running(p) && p.Stopped == "" && !p.Seen.Before(since)
	}
	if err != nil || slices.ContainsFunc(processes, runs) {
		return nil, err
	}

	return advice.Textf("does not run: see %s", advice.Status), nil
}
