package pginbox

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// shortcuts is for lib/pq and pgx without a wrapper. pgx keeps prepared statements by itself.
func (c claimer) shortcuts(ctx context.Context, db *sql.DB, t sqlstore.Table) *sqlstore.Shortcuts {
	if !c.pq {
		return &sqlstore.Shortcuts{Claim: c.claimAfterBegin, Commit: commit, Rollback: rollback}
	}

	b := postgres.Parameters()
	b.String = func(b *sqldb.Binder, s string) string { return b.Value(s) + "::text" }
	c.prepared = postgres.ClaimInOneColumn(b, t, driver.Claim{})
	shortcuts := &sqlstore.Shortcuts{
		Claim: c.claimWithBegin, Commit: commitByTag, Rollback: rollback,
		Guard: guard, Stale: stale, Crowded: sqldb.IsPoolerError,
	}
	if sqldb.Postgres.Direct(ctx, db, "SELECT pg_backend_pid()") {
		shortcuts.Keep = sqlstore.MostKept
		shortcuts.PreparesRepeats = true
	}
	return shortcuts
}

// loneRead returns Backend.LoneRead for lib/pq and pgx without a wrapper. poolLevel is the default of the pool.
//
// pgx takes no other statement in the text of a query, so it can only read at that level. In the mode "describe exec",
// it prepares a query in one request and runs it in another, which a pooler can send to another server.
func (c claimer) loneRead(poolLevel sql.IsolationLevel) func(string) string {
	switch {
	case c.pq: // its statements have no arguments, see bind
		return func(statement string) string { return sqldb.LoneReadOnly + statement }
	case poolLevel > sql.LevelReadCommitted, c.pgxMode == "", c.pgxMode == "describe exec":
		return nil
	}
	return func(statement string) string { return statement }
}

// mayNameStatements reports whether the driver may keep prepared statements on the server, which some poolers lose.
func (c claimer) mayNameStatements() bool {
	return !c.pq && (c.pgxMode == "" || c.pgxMode == "cache statement")
}

// begin fails if somebody has left the connection in a transaction that has run a query: only a new one can be made NOT
// DEFERRABLE.
func begin(level sql.IsolationLevel) string {
	return "BEGIN ISOLATION LEVEL " + strings.ToUpper(level.String()) + " NOT DEFERRABLE"
}

// claimAfterBegin sends the limits with BEGIN. pgx takes no other statement in the text of a query.
func (c claimer) claimAfterBegin(sc *sqlstore.Shortcut, t sqlstore.Table, claim driver.Claim, level sql.IsolationLevel, wait time.Duration) (i sqlstore.Inserted, err error) {
	ctx, tx := sc.Tx()
	claimWait := txn.ClaimWait(ctx, wait)
	limits := c.idle.Limits(ctx, claimWait)
	err = sc.Begin(func() error {
		_, err := tx.ExecContext(ctx, begin(level)+"; "+limits.Locks+limits.Idle)
		return err
	})
	if err != nil {
		return i, err
	}
	b := c.bind()
	statement := postgres.ClaimInOneColumn(b, t, claim)
	args := make([]driversql.NamedValue, len(b.Args))
	for n, value := range b.Args {
		args[n] = driversql.NamedValue{Ordinal: n + 1, Value: value}
	}
	if i, err = c.insertOn(sc, claim, statement, args); err != nil {
		return i, err
	}
	if claimWait != wait {
		if _, err := tx.ExecContext(ctx, postgres.Limit(postgres.Locks, wait)); err != nil {
			return i, err
		}
	}
	return i, sc.Keep("")
}

// claimWithBegin sends all in one text. No other session has the name of its prepared statement, so that also proves
// that the transaction has the session with our other prepared statements, and not another one of a pooler.
func (c claimer) claimWithBegin(sc *sqlstore.Shortcut, t sqlstore.Table, claim driver.Claim, level sql.IsolationLevel, wait time.Duration) (i sqlstore.Inserted, err error) {
	ctx, _ := sc.Tx()
	limits := c.idle.Limits(ctx, wait)
	claimWait := min(txn.ClaimWait(ctx, wait), sqlstore.ShortcutWait)

	text := append(make([]byte, 0, 1024), "BEGIN ISOLATION LEVEL "...) // on the stack
	text = append(text, level.String()...)
	if !sc.Inherited() || !sc.CanKeep() { // other users of the pool, or of a pooler, may have changed the session
		text = append(text[:0], begin(level)+" READ WRITE"...)
	}
	text = append(text, "; "...)
	text = postgres.AppendLimit(text, postgres.Locks, claimWait)
	text = c.appendInsertion(text, sc, t, claim)
	text = append(text, "; "...)
	text = append(text, limits.Locks...)
	text = append(text, limits.Idle...) // it only counts once the whole text has run

	err = sc.Begin(func() error {
		i, err = c.insertOn(sc, claim, string(text), nil)
		return err
	})
	if err == nil {
		err = sc.Keep("")
	}
	return i, err
}

// insertOn is claimer.insert on a shortcut.
func (c claimer) insertOn(sc *sqlstore.Shortcut, claim driver.Claim, text string, args []driversql.NamedValue) (i sqlstore.Inserted, err error) {
	ctx, tx := sc.Tx()
	var result string
	var isNew bool
	err = sc.Row(text, args, func(row []driversql.Value) error {
		result, _ = row[0].(string) // accept refuses an empty one
		isNew = true
		return nil
	})
	if err == nil && isNew {
		i, err = c.accept(ctx, tx, claim, result)
	}
	return i, postgres.ClaimError(err)
}

// appendInsertion appends the statement of a claim. It prepares the statement first if the connection lacks it.
func (c claimer) appendInsertion(text []byte, sc *sqlstore.Shortcut, t sqlstore.Table, claim driver.Claim) []byte {
	name, isNew := sc.Name(c.prepared)
	if name == "" {
		return append(text, postgres.ClaimInOneColumn(postgres.Literals(), t, claim)...)
	}

	if isNew {
		text = append(text, "PREPARE "+name+" AS "+c.prepared+"; "...)
	}
	return postgres.AppendExecute(text, name, t, claim)
}

// commitText fails unless a healthy transaction is open. COMMIT alone would roll a failed one back, without an error.
const commitText = "SAVEPOINT sekali_end; COMMIT"

func commit(ctx context.Context, _ *sqlstore.Shortcut, conn sqlstore.DriverConn, guards string, _ bool) error {
	_, err := conn.ExecContext(ctx, guards+commitText, nil)
	return err
}

// commitByTag also checks the answer, as lib/pq's Commit does: after a result that was left open, that driver can take
// the answer to one statement for that of the next.
func commitByTag(ctx context.Context, sc *sqlstore.Shortcut, conn sqlstore.DriverConn, guards string, _ bool) error {
	text := commitText
	if guards != "" && sc.Plain() { // the transaction is open, and a guard fails in an aborted one
		text = "COMMIT"
	}
	rows, err := conn.QueryContext(ctx, guards+text, nil)
	if err == nil {
		err = rows.Close()
	}
	if answer, ok := rows.(tagged); err == nil && ok && answer.Tag() != "COMMIT" {
		return fmt.Errorf("the answer to COMMIT is %q", answer.Tag())
	}
	return err
}

// tagged are the rows of lib/pq.
type tagged interface{ Tag() string }

func rollback(guards string) string {
	if guards == "" {
		return "ROLLBACK"
	}
	return "ROLLBACK; " + postgres.Limit(postgres.Locks, sqlstore.ShortcutWait) + guards
}
