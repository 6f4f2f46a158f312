package sqltest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Errors are statements that fail on a database which rolls back only the failed statement.
type Errors struct {
	// Answers may be ignored, as a duplicate key may.
	Answers []string
	// Faults fail the run, unless the handler rolls back to a savepoint.
	Faults []string
	// Invalid is a fault that the message's data has caused, so that the handler may skip the message.
	Invalid string
}

const writeOrder = "INSERT INTO written VALUES (1)"

// IgnoredErrors checks what is committed if a handler does not return the error of a statement, whichever way it has
// sent that statement.
func IgnoredErrors(t *testing.T, db *sql.DB, box *inbox.Inbox, statements Errors) {
	t.Helper()
	rig := newErrorRig(t, db, box)

	for way, send := range rig.ways() {
		for _, statement := range statements.Answers {
			rig.want(inbox.Processed, 2, way+" ignores "+statement, rig.ignoring(send, statement))
		}
		for _, statement := range statements.Faults {
			rig.want(inbox.Failed, 0, way+" ignores "+statement, rig.ignoring(send, statement))
		}

		rig.want(inbox.Processed, 2, way+" in a savepoint", rig.ignoring(inSavepoint(send), statements.Invalid))
		rig.want(inbox.Unclaimed, 0, way+" skips invalid data", skipping(send, statements.Invalid))
	}

	for _, statement := range statements.Faults {
		rig.want(inbox.Processed, 2, "a repository rolls back "+statement, rig.ignoring(rig.rollsBack, statement))
		rig.want(inbox.Processed, 2, "a repository undoes "+statement, rig.ignoring(rig.usesOwnSavepoint, statement))
		rig.want(inbox.Failed, 0, "a repository commits after "+statement, rig.ignoring(rig.commitsAnyway, statement))
	}
	rig.want(inbox.Failed, 0, "Skip hides a syntax error", skipping(rig.ways()["Tx.Exec"], "SELEKT 1"))
}

// sender sends a statement, and returns its error.
type sender func(ctx context.Context, statement string) error

type errorRig struct {
	t       *testing.T
	db      *sql.DB
	box     *inbox.Inbox
	joining *sql.DB
	runs    int
	rows    int // of the table written
}

func newErrorRig(t *testing.T, db *sql.DB, box *inbox.Inbox) *errorRig {
	t.Helper()
	_, created := db.ExecContext(t.Context(), "CREATE TABLE written (n INT)")
	registered := box.Register(t.Context(), inbox.Consumer{Name: "ignores"})
	joining, err := box.DB(inbox.DBConfig{Strict: true})
	if err := errors.Join(created, registered, err); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = joining.Close() })
	return &errorRig{t: t, db: db, box: box, joining: joining}
}

// want runs a handler for a new message, and checks the outcome and the number of rows that it has added.
func (r *errorRig) want(outcome inbox.Outcome, added int, name string, handler func(context.Context) error) {
	r.t.Helper()
	r.runs++
	got, failure := r.box.Do(r.t.Context(), inbox.Claim{Consumer: "ignores", Key: fmt.Sprint(r.runs)}, handler)

	before := r.rows
	if err := r.db.QueryRowContext(r.t.Context(), "SELECT count(*) FROM written").Scan(&r.rows); err != nil {
		r.t.Fatal(err)
	}
	if got != outcome || r.rows-before != added {
		r.t.Errorf("%s: %s with %d rows (%v), want %s with %d", name, got, r.rows-before, failure, outcome, added)
	}
}

// ignoring returns a handler that writes a row before and after a failed statement, and returns nil.
func (r *errorRig) ignoring(send sender, statement string) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := Sends(writeOrder)(ctx); err != nil {
			return err
		}
		if send(ctx, statement) == nil {
			r.t.Errorf("%s did not fail", statement)
		}
		_ = Sends(writeOrder)(ctx)
		return nil
	}
}

func skipping(send sender, statement string) func(context.Context) error {
	return func(ctx context.Context) error {
		if send(ctx, statement) != nil {
			return inbox.Skip
		}
		return nil
	}
}

func inSavepoint(send sender) sender {
	return func(ctx context.Context, statement string) error {
		return inbox.Savepoint(ctx, func(ctx context.Context) error { return send(ctx, statement) })
	}
}

// ways returns every combination of a handle and a call.
func (r *errorRig) ways() map[string]sender {
	all := callsOn("Tx", inbox.Tx)
	maps.Copy(all, callsOn("DB", func(context.Context) (inbox.DBTX, error) { return r.joining, nil }))
	return all
}

func callsOn(name string, handle func(context.Context) (inbox.DBTX, error)) map[string]sender {
	type statement interface {
		ExecContext(ctx context.Context, args ...any) (sql.Result, error)
		QueryContext(ctx context.Context, args ...any) (*sql.Rows, error)
		QueryRowContext(ctx context.Context, args ...any) *sql.Row
	}
	calls := map[string]func(context.Context, statement) error{
		"Exec": func(ctx context.Context, s statement) error {
			_, err := s.ExecContext(ctx)
			return err
		},
		"Query": func(ctx context.Context, s statement) error {
			rows, err := s.QueryContext(ctx)
			if err != nil {
				return err
			}
			return errors.Join(rows.Close(), rows.Err())
		},
		"QueryRow": func(ctx context.Context, s statement) error { return s.QueryRowContext(ctx).Scan(new(any)) },
	}

	senders := map[string]sender{}
	for method, call := range calls {
		senders[name+"."+method] = func(ctx context.Context, query string) error {
			db, err := handle(ctx)
			if err != nil {
				return err
			}
			return call(ctx, direct{db, query})
		}
		senders[name+".Prepare."+method] = func(ctx context.Context, query string) error {
			db, err := handle(ctx)
			if err != nil {
				return err
			}
			stmt, err := db.PrepareContext(ctx, query)
			if err != nil {
				return err
			}
			defer func() { _ = stmt.Close() }()
			return call(ctx, stmt)
		}
	}
	return senders
}

// rollsBack is a repository that rolls its transaction back after the error.
func (r *errorRig) rollsBack(ctx context.Context, statement string) error {
	return r.inRepository(ctx, statement, (*sql.Tx).Rollback)
}

// commitsAnyway is a repository that ignores the error.
func (r *errorRig) commitsAnyway(ctx context.Context, statement string) error {
	return r.inRepository(ctx, statement, (*sql.Tx).Commit)
}

// usesOwnSavepoint is a repository that undoes the error as GORM's nested transactions do.
func (r *errorRig) usesOwnSavepoint(ctx context.Context, statement string) error {
	return r.inRepository(ctx, statement, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "ROLLBACK TO SAVEPOINT mine")
		return errors.Join(err, tx.Commit())
	})
}

func (r *errorRig) inRepository(ctx context.Context, statement string, end func(*sql.Tx) error) error {
	tx, err := r.joining.BeginTx(ctx, nil)
	if err != nil {
		return err
	}

	_, saved := tx.ExecContext(ctx, "SAVEPOINT mine")
	_, failed := tx.ExecContext(ctx, statement)
	return errors.Join(saved, failed, end(tx))
}
