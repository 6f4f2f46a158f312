package environment

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Withheld is the work that was waiting when a database turned out to be a copy. Its zero value withholds nothing.
//
// Failed work needs no entry: while a record has any Withheld, operators cannot send it again.
type Withheld struct {
	// Reason says what shows that the database is a copy.
	Reason string `json:"reason"`

	// The rows up to these IDs are withheld, in sekali_outbox, sekali_outbox_later, sekali_queued and sekali_order_held.
	LastEvent  int64 `json:"last_event,omitempty"`
	LastTimer  int64 `json:"last_timer,omitempty"`
	LastQueued int64 `json:"last_queued,omitempty"`
	LastHeld   int64 `json:"last_held,omitempty"`
	// LastParked does the same for the rows of sekali_outbox_aside that leave by themselves.
	LastParked int64 `json:"last_parked,omitempty"`
	// Redrives has the IDs of the runs that a service would continue by itself.
	Redrives []string `json:"redrives,omitempty"`
}

func (w *Withheld) isEmpty() bool {
	return max(w.LastEvent, w.LastParked, w.LastTimer, w.LastQueued, w.LastHeld) == 0 && len(w.Redrives) == 0
}

// isMessage leaves out the rows of sekali_queued that never run: uncollected dead letters, and the holds of lanes.
const isMessage = "instr(metadata, '" + wire.HeaderReason + "=') = 0"

// workTables are the tables in which work can wait. Each except outbox is nil if the database lacks it.
type workTables struct {
	outbox, queued, held, runs, calls *sqldb.DB
}

func openWorkTables(ctx context.Context, db *sqldb.DB) (t workTables, err error) {
	t.outbox = db
	t.queued, err = openOptional(ctx, db, queued.Component, queued.Table)
	if err == nil {
		t.held, err = openOptional(ctx, db, "order", "sekali_order_held")
	}
	if err == nil {
		t.runs, err = openOptional(ctx, db, "dlq", "sekali_runs")
	}
	if err == nil {
		t.calls, err = openOptional(ctx, db, "calls", "sekali_calls")
	}

	return t, err
}

// workRows is one table whose rows are withheld up to an ID.
type workRows struct {
	table, condition string
	last, count      *int64
}

func (r workRows) withheld() string { return fmt.Sprintf("id <= %d AND %s", *r.last, r.condition) }

// rows pairs each table with its fields in w and n.
func (t workTables) rows(w *Withheld, n *Waiting) []workRows {
	const all = "1 = 1"

	rows := []workRows{
		{t.outbox.Schema + "sekali_outbox", all, &w.LastEvent, &n.Events},
		{t.outbox.Schema + "sekali_outbox_aside", outboxrow.IsParked, &w.LastParked, &n.Events},
		{t.outbox.Schema + "sekali_outbox_later", all, &w.LastTimer, &n.Timers},
	}
	if t.queued != nil {
		rows = append(rows, workRows{t.queued.Schema + queued.Table, isMessage, &w.LastQueued, &n.Queued})
	}
	if t.held != nil {
		rows = append(rows, workRows{t.held.Schema + "sekali_order_held", all, &w.LastHeld, &n.Held})
	}

	return rows
}

// withholdAll describes all work that waits now. It returns nil if none does, and none has failed.
func (t workTables) withholdAll(q *sqldb.Tx, reason string) *Withheld {
	w := &Withheld{Reason: reason}
	var lastIDs selection
	for _, r := range t.rows(w, new(Waiting)) {
		lastIDs.add(r.last, "(SELECT coalesce(max(id), 0) FROM "+r.table+" WHERE "+r.condition+")")
	}
	lastIDs.read(q)

	if t.runs != nil {
		w.Redrives = sqldb.Column[string](q, "SELECT DISTINCT run_id FROM "+t.runs.Schema+"sekali_run_leases WHERE "+redriverow.IsDelegated)
	}
	if w.isEmpty() && t.countFailed(q) == (Failed{}) {
		return nil
	}

	return w
}

// count counts the withheld work that is left. Handlers and operators may have cancelled some.
func (t workTables) count(q *sqldb.Tx, w *Withheld) (n Waiting) {
	var counts selection
	tables := t.rows(w, &n)
	found := make([]int64, len(tables))
	for i, r := range tables {
		counts.add(&found[i], "(SELECT count(*) FROM "+r.table+" WHERE "+r.withheld()+")")
	}
	counts.read(q)
	for i, r := range tables {
		*r.count += found[i]
	}

	if t.runs != nil && len(w.Redrives) > 0 {
		q.One([]any{&n.Redrives},
			"SELECT count(*) FROM "+t.runs.Schema+"sekali_runs WHERE id IN ? AND state = 'running'", w.Redrives)
	}

	return n
}

// discard deletes the withheld rows, and cancels the withheld redrives.
func (t workTables) discard(q *sqldb.Tx, w *Withheld) {
	for _, r := range t.rows(w, new(Waiting)) {
		q.Exec(q.DeleteByID(r.table) + r.withheld())
	}
	// Otherwise a relay would park and send the failed work that an older release has set aside.
	q.Exec("UPDATE " + t.outbox.Schema + "sekali_outbox_aside SET parked_for = 0 WHERE " + outboxrow.NeedsParking())
	if t.queued != nil && w.LastQueued > 0 {
		queued.Repair(t.queued, q)
	}

	if t.runs != nil && len(w.Redrives) > 0 {
		q.Exec("DELETE FROM "+t.runs.Schema+"sekali_run_leases WHERE run_id IN ?", w.Redrives)
		q.Exec("UPDATE "+t.runs.Schema+"sekali_runs SET state = 'cancelled', changed_at = now() "+
			"WHERE id IN ? AND state = 'running'", w.Redrives)
	}
}
