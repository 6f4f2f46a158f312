package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// lossCheckEvery is below Notice, so a check is due whenever an outage has outdated the phase.
const lossCheckEvery = time.Second

var errUnconfirmed = errors.New("committed claims are missing, and the loss could not be confirmed")

// LossWatch notices that the database has lost commits of this process, see docs/design/adr/0027-lost-commits.md.
type LossWatch struct {
	link    *Link
	service string
	commits *txn.Commits
	table   sqldb.ClaimsTable
	db      *sqldb.DB

	mu      sqldb.Mutex // one check at a time
	checked time.Time   // before the last check that succeeded
	missed  time.Time   // after the last check that missed a claim
	idle    sqldb.IdleCheck
}

// WatchLosses begins to sample the commits of a service. It returns nil in a test kit, and on SQLite, which has no
// server that could be replaced.
func (l *Link) WatchLosses(service string, commits *txn.Commits) *LossWatch {
	keeper, ok := commits.Store.(sqldb.InboxStore)
	if !ok || l.InTest || l.Outbox.Dialect == sqldb.SQLite {
		return nil
	}

	commits.On.Store(true)
	db := l.Outbox.WithTimeout(sqldb.ReplyTimeout)
	w := &LossWatch{link: l, service: service, commits: commits, table: keeper.ClaimsTable(), db: db}
	l.losses.Store(w)

	return w
}

// Step is one step of jobs.FailoverCheck.
func (w *LossWatch) Step(ctx context.Context) jobs.Result {
	if missed, _ := w.missedSince(ctx, time.Now()); missed && w.link.On() {
		_, _ = w.link.RestoreSince(ctx, time.Now()) // this instance obeys a hold at once
	}

	return jobs.Result{}
}

// missedSince checks the sample if that is due, and reports whether claims were missed since a time, so that the phase
// may have changed. It fails only while a loss is likely: a broken check must not stop a service. w may be nil.
func (w *LossWatch) missedSince(ctx context.Context, since time.Time) (bool, error) {
	if w == nil {
		return false, nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if began := time.Now(); began.Sub(w.checked) >= lossCheckEvery {
		check := func(sample []txn.Commit) ([]txn.Commit, error) { return w.check(ctx, sample) }
		err := w.commits.Check(check)
		w.link.Job(history.FailoverCheck, "").Report(ctx, err, history.Soon)

		switch {
		case err == nil:
			w.checked = began.Add(w.idle.Rest(lossCheckEvery) - lossCheckEvery) // earlier, if another poller has asked
		case errors.Is(err, errUnconfirmed):
			return false, err
		default: // handlers and the relay report an outage
			w.link.Logger.DebugContext(ctx, "the latest commits could not be checked", "err", err)
		}
	}

	return !w.missed.Before(since), nil
}

// check returns the commits that are worth another check. It takes one round trip if all claims exist.
func (w *LossWatch) check(ctx context.Context, sample []txn.Commit) ([]txn.Commit, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if exist, _ := w.idle.ConfirmsPatiently(ctx, w.db, w.allExist(sample)); exist {
		return sample, nil
	}

	var missing []txn.Commit
	err := w.db.Read(ctx, func(q *sqldb.Tx) { missing = w.absent(q, sample) })
	if err != nil || len(missing) == 0 {
		return sample, err
	}

	late, err := w.judge(ctx, missing)
	w.missed = time.Now()

	gone := func(c txn.Commit) bool { return slices.Contains(missing, c) && !slices.Contains(late, c) }
	return slices.DeleteFunc(sample, gone), err
}

// judge records and logs a loss if there is one. It returns the commits that only a lagging node may have missed.
func (w *LossWatch) judge(ctx context.Context, missing []txn.Commit) (late []txn.Commit, err error) {
	store, err := w.link.StoreInUse(ctx)
	if err != nil && w.link.On() {
		return nil, err
	}
	var suspects []txn.Commit
	err = w.db.Read(ctx, func(q *sqldb.Tx) { suspects = w.unexplained(q, store, missing) })
	if err != nil || len(suspects) == 0 {
		return nil, err
	}

	// Both transactions change one row. So they run on a primary, and instances take turns. With several writers, as on
	// Galera, the second one commits only on a node that has applied the first one, and therefore all earlier commits.
	const fence = "UPDATE sekali_outbox_relay SET until = now() WHERE id = 0"
	var lost []txn.Commit
	if err = w.db.Write(ctx, func(q *sqldb.Tx) error { q.Exec(fence); return nil }); err == nil {
		err = w.db.Write(ctx, func(q *sqldb.Tx) error {
			q.Exec(fence)
			if lost = w.unexplained(q, store, w.absent(q, suspects)); len(lost) > 0 {
				w.record(q, store, lost[0])
			}
			return nil
		})
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errUnconfirmed, err)
	case len(lost) == 0:
		return suspects, nil
	}

	effect, next := "resend their messages, and move each consumer's horizon", AcceptLoss(lost[0].Consumer)
	if w.link.On() {
		effect, next = "the service is held until you recover it", advice.Recover.With(w.service).Why()
	}
	w.link.Logger.ErrorContext(ctx, "the database has lost commits, as after a failover or restore: "+effect,
		"next", next.String(), "consumer", lost[0].Consumer, "key", lost[0].Key, "processed_at", lost[0].ProcessedAt,
		"hint", advice.AfterReset)

	return nil, nil
}

// record shows operators the loss. With KeepSent, it holds the services of the database.
func (w *LossWatch) record(q *sqldb.Tx, store *Store, lost txn.Commit) {
	q.Action(w.table.Schema, driver.Action{
		Who: "sekali", Why: "a committed claim is missing",
		Action: audit.ActionLoss, Consumer: lost.Consumer, Detail: "processed at " + lost.ProcessedAt.UTC().Format(time.RFC3339Nano),
	})

	if w.link.On() {
		var now time.Time
		q.One([]any{sqldb.Micros{Into: &now}}, "SELECT "+q.Time("now()"))
		store.BeginRestore(q, now.Truncate(time.Second).Add(time.Second)) // commands name a restore in whole seconds
		q.Exec("INSERT INTO sekali_receipts (consumer, event_id, message_key, skipped, noted_at) VALUES ('', ?, '', ?, now())",
			StartedEarly.id(store.RestoreIn(q).ID, ""), false)
	}
}

// AcceptLoss returns the command that ends the report of a loss for a consumer without KeepSent.
func AcceptLoss(consumer string) advice.Command {
	return advice.InboxHorizon.With(consumer, "now").Why()
}
