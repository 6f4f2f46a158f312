package outbox

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	outboxTable = sqldb.TableSpec{Name: "sekali_outbox", Inserted: columns, Defaulted: "id, created_at"}
	laterTable  = sqldb.TableSpec{Name: "sekali_outbox_later", Inserted: "send_at, name, " + columns, Defaulted: "id, created_at"}
	asideTable  = sqldb.TableSpec{Name: "sekali_outbox_aside", Inserted: columns + ", created_at, refused_at, reason, parked_for", Defaulted: "id"}
	relayTable  = sqldb.TableSpec{Name: "sekali_outbox_relay", Inserted: "id, holder, target, until"}

	numbersTable = sqldb.TableSpec{Name: numbering.Table, Inserted: "counter, last_number"}
)

// checkWritable refuses tables that do not accept our rows.
func (o *Outbox) checkWritable(ctx context.Context, op string) error {
	if o.config.AllowReadOnly {
		return nil
	}

	report, err := o.db.Writable(ctx, outboxTable, laterTable, asideTable, relayTable, numbersTable)
	if err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	if err := report.Err(); err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	return nil
}

// prober examines sekali_outbox or sekali_outbox_later after a failed write.
type prober struct {
	outbox *Outbox
	table  string
	// refusing is Outbox.refusing at the time of the write.
	refusing bool
}

func (o *Outbox) prober(table string) prober { return prober{o, table, o.refusing.Load()} }

// Probe implements txn.Prober.
func (p prober) Probe(ctx context.Context) error {
	err := p.refusal(ctx)
	p.outbox.refusing.Store(err != nil)
	if err == nil && p.refusing { // the repair may have come between the write and the probe
		return &sqldb.UnwritableError{Certain: true, Err: fmt.Errorf("table %s accepts rows again", p.table)}
	}
	return err
}

// refusal asks the catalog first, which names the fix. A sample row finds what the catalog does not show:
// constraints, triggers, row security and changed types.
func (p prober) refusal(ctx context.Context) error {
	table, values := outboxTable, "?, ?, ?, ?, ?"
	if p.table == laterTable.Name {
		table, values = laterTable, "now(), 'sekali probe', "+values
	}

	report, err := p.outbox.db.Writable(ctx, table)
	if fault := errors.Join(report.Broken, report.Denied); fault != nil {
		return &sqldb.UnwritableError{Certain: true, Err: fault}
	}

	if err == nil {
		id := uuid.NewString()
		sample := newRow("sekali.probe", id, message.NewMessage(id, []byte("{}")), url.Values{"correlation_id": {id}})
		err = p.outbox.db.Rehearse(ctx, func(q *sqldb.Tx) {
			q.Exec("INSERT INTO "+table.Name+" ("+table.Inserted+") VALUES ("+values+")", sample.values()...)
		})
	}
	if sqldb.ViolatesPrimaryKey(err, table.Name) { // the database chose the ID
		return &sqldb.UnwritableError{Err: fmt.Errorf(
			"the sequence of table %[1]s is behind its rows, as after logical replication: "+
				"run SELECT setval(pg_get_serial_sequence('%[1]s', 'id'), max(id)) FROM %[1]s, "+
				"and check the sequences of the other tables", p.outbox.db.Schema+table.Name)}
	}
	if err != nil {
		p.outbox.config.Logger.DebugContext(ctx, "outbox: a sample row was refused", "table", table.Name, "err", err)
		return &sqldb.UnwritableError{Err: fmt.Errorf(
			"table %s refuses a sample row, too: compare it with outbox.Schema", table.Name)}
	}
	return nil
}

// writeFailed returns err with the table that refused the write. The inbox probes that table if the run fails, whatever
// the handler does with the error.
func (t *Tx) writeFailed(table string, err error) error {
	t.tx.Suspect(t.outbox.prober(table))
	return &writeError{err, t.outbox.prober(table)}
}

// writeError leads the inbox to the table if the argument of Outbox.In hides the handler's transaction.
type writeError struct {
	error
	prober
}

func (e *writeError) Unwrap() error { return e.error }
