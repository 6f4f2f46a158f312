package waiting

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ErrGone means that a retry or a timer no longer waits, or never did. Nothing was changed.
var ErrGone = errors.New("no longer waits")

func retryGone(ref Ref) error {
	return system.Refusef("retry %s %w: it has already run, or there was no such retry. "+
		"If it has failed again, it has a new ID or is a dead letter", ref, ErrGone)
}

// timerGone says why a database has no such timer. Only an operator's cancellation leaves a record: the relay and a
// handler's Cancel leave none.
func (d *database) timerGone(ctx context.Context, ref Ref) error {
	if who, why, found := d.cancellation(ctx, ref); found {
		return system.Refusef("timer %s %w: %s has cancelled it, with the reason %q", ref, ErrGone, who, why)
	}

	return system.Refusef("timer %s %w: it was already sent, or its service has cancelled it, or there was no such timer",
		ref, ErrGone)
}

// cancellation finds the audit entry that has ended a timer. An audit log that cannot be read has none.
func (d *database) cancellation(ctx context.Context, ref Ref) (who, why string, found bool) {
	log, err := d.table(ctx, "inbox", "sekali_actions")
	if err != nil || log == nil || ref.InOutbox {
		return "", "", false
	}

	err = log.Read(ctx, func(q *sqldb.Tx) {
		found = q.One([]any{&who, &why},
			"SELECT who, why FROM "+log.Schema+"sekali_actions WHERE action = ? AND detail LIKE ? ORDER BY id DESC LIMIT 1",
			audit.ActionTimerCancel, timerDetailStart(ref)+"%")
	})

	return who, why, found && err == nil
}

// Result says what a change has done.
type Result[T any] struct {
	// Before is the retry or timer as the change has found it, without metadata and body.
	Before T
	// Changed is false if the message was due or running already. Then the audit log has no entry.
	Changed bool
	// Audited is false after a change in a database without an inbox, which has no audit log.
	Audited bool
}

// RunRetry makes one retry due. It refuses a message that is withheld, or waits for its lane, a recovery or its own
// due time. The error has ErrGone if there is no such retry.
func RunRetry(ctx context.Context, s *system.System, ref Ref, n inbox.Note) (res Result[Retry], err error) {
	c, err := beginChange(ctx, s, ref, n)
	if err != nil {
		return res, err
	}
	t, exists := c.tableOfRetry(ref)
	if !exists {
		return res, retryGone(ref)
	}

	err = c.write(ctx, t, func(q *sqldb.Tx) error {
		row, found := c.retryRow(q, t, ref, 0)
		if !found {
			return retryGone(ref)
		}

		r := c.withLanes(q, []outboxrow.Waiting{row}, nil, listedBlocks)[row.ID]
		if r.State == Withheld {
			return c.refuseWithheld("retry", ref)
		}

		res = Result[Retry]{Before: r, Changed: r.CanRun()}
		if !res.Changed {
			return r.refusal()
		}
		if !c.wasShown(r.Version()) {
			return changedf("retry %s has changed since it was shown: it is in queue %q, and due at %s",
				ref, r.Queue, r.Due.Format(time.RFC3339))
		}

		if ref.InOutbox {
			c.later.MakeDue(q, row)
		} else {
			queued.MakeRowDue(q, row.ID)
		}
		res.Audited = c.record(q, audit.ActionRetryRun, r.Consumer, r.storedKey(), r.auditDetail())

		return nil
	})
	if err != nil {
		return Result[Retry]{}, err
	}

	return res, nil
}

// RunTimer makes one timer due, so that the relay sends it. It refuses that during a recovery, and for a withheld
// timer. The error has ErrGone if there is no such timer.
func RunTimer(ctx context.Context, s *system.System, ref Ref, n inbox.Note) (Result[Timer], error) {
	return changeTimer(ctx, s, ref, n, audit.ActionTimerRun,
		func(q *sqldb.Tx, d *database, row outboxrow.Waiting, t Timer) (bool, error) {
			if t.State == Withheld {
				return false, d.refuseWithheld("timer", t.Ref)
			}
			if t.State == Recovering {
				return false, refuseDuringRecovery("timer", t.Ref)
			}
			if t.CanRun() {
				d.later.MakeDue(q, row)
			}

			return t.CanRun(), nil
		})
}

// CancelTimer deletes one timer. After a success, it is never sent. The error has ErrGone if the relay or another
// cancellation came first. It works during a recovery, because a restore brings cancelled timers back.
func CancelTimer(ctx context.Context, s *system.System, ref Ref, n inbox.Note) (Result[Timer], error) {
	return changeTimer(ctx, s, ref, n, audit.ActionTimerCancel,
		func(q *sqldb.Tx, d *database, row outboxrow.Waiting, t Timer) (bool, error) {
			if !t.CanCancel() {
				return false, system.Refusef("timer %s has a number in an ordered group, so consumers would wait for it "+
					"forever: let it be sent, or run it now", t.Ref)
			}
			d.later.Delete(q, row.ID)

			return true, nil
		})
}

func changeTimer(
	ctx context.Context, s *system.System, ref Ref, n inbox.Note, action string,
	apply func(*sqldb.Tx, *database, outboxrow.Waiting, Timer) (changed bool, err error),
) (res Result[Timer], err error) {
	c, err := beginChange(ctx, s, ref, n)
	if err != nil {
		return res, err
	}
	if c.later == nil {
		return res, c.timerGone(ctx, ref)
	}

	err = c.write(ctx, c.laterTable(), func(q *sqldb.Tx) (err error) {
		row, found := c.timerRow(q, ref, 0)
		if !found {
			return system.Refusef("%w", ErrGone)
		}

		t := c.newTimer(row, nil)
		if !c.wasShown(t.Version()) {
			return changedf("timer %s has changed since it was shown: it goes to %q, and is due at %s",
				ref, t.Topic, t.Due.Format(time.RFC3339))
		}

		res = Result[Timer]{Before: t}
		res.Changed, err = apply(q, c.database, row, t)
		if res.Changed {
			res.Audited = c.record(q, action, "", wire.StoredKey(t.EventID), t.auditDetail())
		}

		return err
	})
	if errors.Is(err, ErrGone) { // the audit log is read outside the transaction, whose snapshot may be older
		err = c.timerGone(ctx, ref)
	}
	if err != nil {
		return Result[Timer]{}, err
	}

	return res, nil
}

// change is an operator's action on one row.
type change struct {
	*database

	id   int64
	note inbox.Note
	log  *sqldb.DB // nil without an audit log
}

func beginChange(ctx context.Context, s *system.System, ref Ref, n inbox.Note) (c change, err error) {
	for _, text := range []string{n.Who, n.Why} {
		if strings.TrimSpace(text) == "" || !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
			return c, system.Refusef("say who makes this change and why, in UTF-8 without NUL")
		}
	}

	c = change{id: ref.ID, note: n}
	c.database, err = databaseOf(ctx, s, ref)
	if err != nil {
		return c, err
	}
	c.log, err = c.table(ctx, "inbox", "sekali_actions")

	return c, c.Explained(err)
}

// wasShown reports whether the operator saw this version of the row. A note without a version accepts any.
func (c change) wasShown(version string) bool {
	return c.note.Version == "" || c.note.Version == version
}

func changedf(format string, args ...any) error {
	return system.Refusef("%w", shown.Changedf(format, args...))
}

// write runs decide while the row is locked. decide reads the row in a statement of its own, because a statement that
// has waited for a lock can have an earlier time than the row's new due time.
func (c change) write(ctx context.Context, t table, decide func(q *sqldb.Tx) error) error {
	err := c.db.Write(ctx, func(q *sqldb.Tx) error {
		q.PreferIndexes()
		t.lock(q, c.id)

		return decide(q)
	})
	if errors.As(err, new(system.RefusalError)) {
		return err
	}

	return c.Explained(err)
}

// record adds the change to the audit log, and reports whether the database has one.
func (c change) record(q *sqldb.Tx, action, consumer, key, detail string) bool {
	if c.log != nil {
		q.Action(c.log.Schema, driver.Action{
			ID: c.note.ID, Who: c.note.Who, Why: c.note.Why,
			Action: action, Consumer: consumer, Key: key, Detail: detail,
		})
	}

	return c.log != nil
}

// storedKey fits the audit log's column, whatever the row has.
func (r Retry) storedKey() string { return wire.StoredForms(r.Label())[0] }

// The details quote and cut names, which can have any bytes.

func (r Retry) auditDetail() string {
	return fmt.Sprintf("retry %s in queue %.255q, attempt %d, was due at %s",
		Ref{InOutbox: r.Ref.InOutbox, ID: r.Ref.ID}, r.Queue, r.Attempts+1, r.Due.Format(time.RFC3339))
}

func timerDetailStart(ref Ref) string { return fmt.Sprintf("timer %d named ", ref.ID) }

func (t Timer) auditDetail() string {
	detail := timerDetailStart(t.Ref) + fmt.Sprintf("%.255q, to %.255q, was due at %s", t.Name, t.Topic, t.Due.Format(time.RFC3339))

	// The row is about to go, so only this entry can lead from the message that has scheduled the timer to its end.
	if t.CauseKey != "" {
		detail += fmt.Sprintf(", caused by %.255q", t.CauseKey)
	}
	if t.correlation != "" && t.correlation != t.CauseKey && t.correlation != t.EventID {
		detail += fmt.Sprintf(", correlation ID %.255q", t.correlation)
	}

	return detail
}
