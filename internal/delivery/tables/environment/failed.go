package environment

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Failed counts the work that runs only if an operator sends it again. A copy needs a decision for it, too, and keeps it
// after either one. The counts include the failures since the copy was found.
type Failed struct {
	Letters  int64 `json:"letters"`
	Calls    int64 `json:"calls"`
	SetAside int64 `json:"set_aside"`
}

// Summary names the kinds of failed work. It is empty if there is none.
func (f Failed) Summary() string {
	var parts countList
	parts.add(f.Letters, "dead letter")
	parts.add(f.Calls, "unfinished call")
	parts.add(f.SetAside, "set-aside event")

	return parts.String()
}

func (t workTables) countFailed(q *sqldb.Tx) (f Failed) {
	var counts selection
	if t.runs != nil {
		counts.add(&f.Letters,
			"(SELECT count(*) FROM "+t.runs.Schema+"sekali_dead_letters WHERE state IN ('waiting', 'sending', 'parked'))")
	}
	if t.calls != nil {
		counts.add(&f.Calls, "(SELECT count(*) FROM "+t.calls.Schema+"sekali_calls WHERE state <> 'done')")
	}
	counts.add(&f.SetAside, "(SELECT count(*) FROM "+t.outbox.Schema+"sekali_outbox_aside WHERE parked_for = 0 OR parked_for IS NULL)")
	counts.read(q)

	return f
}

// InspectIfAllowed is Inspect, but finds nothing for a role that may not read the record.
func InspectIfAllowed(ctx context.Context, db *sqldb.DB) (Finding, error) {
	f, err := Inspect(ctx, db)
	if errors.Is(err, errRecordDenied) {
		return Finding{}, nil
	}

	return f, err
}

// ErrUndecided refuses an action that would run the work of a copy's original.
var ErrUndecided = errors.New("the work is withheld until an operator decides whether the database is a copy")

// CheckDecided must precede an operator's action that runs stored work. db may belong to any part. The error has
// ErrUndecided on a copy that needs a decision.
func CheckDecided(ctx context.Context, db *sqldb.DB) error {
	if db.Dialect == sqldb.SQLite {
		return nil
	}

	outbox, err := db.Beside(ctx, recordTable)
	if errors.Is(err, sqldb.ErrNoTable) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("check whether the database is a copy: %w", err)
	}

	f, err := InspectIfAllowed(ctx, outbox)
	if err != nil || !f.NeedsDecision() {
		return err
	}

	return advice.Errorf("%w: %s. %s", ErrUndecided, f.Reason, Choices(""))
}

// Withholds reports whether a row of Events, Timers or Queued, or a parked row, is withheld.
func (f Finding) Withholds(table string, id int64) bool {
	if f.withheld == nil {
		return false
	}

	lastIDs := map[string]int64{
		Events: f.withheld.LastEvent, Timers: f.withheld.LastTimer, Queued: f.withheld.LastQueued,
		"sekali_outbox_aside": f.withheld.LastParked,
	}
	return id <= lastIDs[table]
}
