package mysqlinbox

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// mysqlShortcuts send each statement by itself. They save the proof of a run whose statements have all succeeded. A
// connection that is handed on also keeps its settings, and begins the next transaction with its COMMIT.
//
// They keep no statement prepared: MySQL would convert its arguments to the types of earlier executions. See ADR 8.
func (c *claimer) mysqlShortcuts() *sqlstore.Shortcuts {
	return &sqlstore.Shortcuts{
		Claim:       c.claimInSteps,
		Commit:      commitMySQL,
		Rollback:    func(string) string { return "ROLLBACK" },
		Reset:       "ROLLBACK",
		ProvesApart: true,
		Prime:       savepoint,
		Restore:     c.restore,

		IgnoresClaimWait: true,
	}
}

func commitMySQL(ctx context.Context, sc *sqlstore.Shortcut, conn sqlstore.DriverConn, _ string, _ bool) error {
	text := "COMMIT"
	if sc.HandsOn() {
		text = "COMMIT AND CHAIN"
	}
	_, err := conn.ExecContext(context.WithoutCancel(ctx), text, nil) // as with the driver's Commit
	return err
}

// claimInSteps begins the transaction, and inserts the claim. The INSERT can wait for the session's whole lock timeout,
// so a statement that cannot wait goes first, and shows a frozen server. In a chained transaction, that is the savepoint.
func (c *claimer) claimInSteps(
	sc *sqlstore.Shortcut, t sqlstore.Table, claim driver.Claim, level sql.IsolationLevel, _ time.Duration,
) (i sqlstore.Inserted, err error) {
	steps := []string{savepoint}
	insert := c.insertChained
	if sc.Primed() {
		steps = nil
	} else if !sc.Inherited() {
		steps = c.beginSteps(level)
		insert = c.insertMySQL
	}

	ctx, tx := sc.Tx()
	err = sc.Begin(func() error {
		for _, step := range steps {
			if _, err := tx.ExecContext(ctx, step); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return i, err
	}

	cs := []driver.Claim{claim}
	i.At, err = inserting(ctx, tx, cs, func() (time.Time, error) { return insert(ctx, tx, t, cs) })
	if err == nil && !i.At.IsZero() {
		err = sc.Keep("")
	}
	return i, err
}

var errSessionChanged = errors.New("autocommit is on in a session that was handed on")

// insertChained inserts claims after COMMIT AND CHAIN. A proxy may have replaced the session since then. The claim must
// fail there, not commit by itself.
func (c *claimer) insertChained(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim) (time.Time, error) {
	const allBits = "(~0 + @@autocommit)" // with autocommit, it overflows in every SQL mode

	at, err := c.insertRows(ctx, tx, t, cs, "("+sqldb.MySQL.Now()+") & "+allBits)
	if number(err) == outOfRange {
		return at, errSessionChanged // unlike the server's error, it pauses the shortcuts
	}
	return at, err
}
