package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Phase says what the services of a restored database may do.
type Phase string

const (
	// Hold lets no handler run, no timer fire, and no message get a number. The relay sends what it has.
	Hold Phase = "hold"
	// Replay lets handlers run replayed messages. Other messages and timers wait.
	Replay Phase = "replay"
	// Done is ordinary operation.
	Done Phase = "done"
)

// Restore is a row of sekali_restores.
type Restore struct {
	// ID is 0 if the database was never restored. Phase is Done then.
	ID int64
	// At is a time after the last commit that was lost.
	At    time.Time
	Phase Phase
	// Changed is when the phase began, and Now when the row was read, by the database's clock.
	Changed, Now time.Time
}

// Repeats reports whether work with a first time may have run in the period that the restore has lost.
func (r Restore) Repeats(first time.Time) bool { return r.ID != 0 && !first.After(r.At) }

// Restore returns the latest restore.
func (s *Store) Restore(ctx context.Context) (r Restore, err error) {
	err = s.DB.PollAlone(ctx, func(q *sqldb.Tx) { r = s.RestoreIn(q) })

	return r, err
}

// RestoreIn is Restore in a transaction on the same database.
func (s *Store) RestoreIn(q *sqldb.Tx) Restore {
	r := Restore{Phase: Done}
	into := []any{&r.ID, sqldb.Micros{Into: &r.At}, &r.Phase, sqldb.Micros{Into: &r.Changed}, sqldb.Micros{Into: &r.Now}}
	q.One(into, "SELECT id, "+q.Time("restored_at")+", phase, "+q.Time("changed_at")+", "+q.Time("now()")+
		" FROM "+s.DB.Schema+"sekali_restores ORDER BY id DESC LIMIT 1")

	return r
}

// isLatest reports whether Restore would return r again, except for Now. That is cheaper than to read it.
func (s *Store) isLatest(ctx context.Context, check *sqldb.IdleCheck, r Restore) (bool, error) {
	if r.Phase != Done {
		return false, nil
	}

	db := s.DB
	same := fmt.Sprintf("id = %d AND phase = '%s' AND %s = %d AND %s = %d",
		r.ID, Done, db.Time("restored_at"), r.At.UnixMicro(), db.Time("changed_at"), r.Changed.UnixMicro())

	return check.ConfirmsPatiently(ctx, db, fmt.Sprintf(
		"coalesce((SELECT %s FROM %ssekali_restores ORDER BY id DESC LIMIT 1), %d = 0)", same, db.Schema, r.ID))
}

// BeginRestore records a restore in the phase Hold. A zero time is now.
func (s *Store) BeginRestore(q *sqldb.Tx, at time.Time) {
	var when any = at
	if at.IsZero() {
		when = time.Duration(0)
	}
	q.Exec("INSERT INTO "+s.DB.Schema+"sekali_restores (restored_at, phase, changed_at) VALUES (?, ?, now())", when, Hold)
}

// SetPhase moves a restore on.
func (s *Store) SetPhase(q *sqldb.Tx, id int64, p Phase) {
	q.Exec("UPDATE "+s.DB.Schema+"sekali_restores SET phase = ?, changed_at = now() WHERE id = ?", p, id)
}
