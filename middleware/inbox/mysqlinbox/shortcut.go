package mysqlinbox

import (
	"cmp"
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// block begins a statement of MariaDB that consists of several. It ends at the first error.
const block = "BEGIN NOT ATOMIC "

// shortcuts returns nil for wrapped drivers. It also does for Galera, which replays a COMMIT that loses a
// conflict, and behind a proxy, which would not see that a block begins a transaction or changes settings.
func (c *claimer) shortcuts(ctx context.Context, db *sql.DB, t sqlstore.Table) *sqlstore.Shortcuts {
	if c.galera || !isBare(ctx, db) || !sqldb.MySQL.Direct(ctx, db, "SELECT 0 + CONNECTION_ID()") {
		return nil
	}
	if !c.mariaDB {
		return c.mysqlShortcuts()
	}

	end := "END"
	if c.restore != "" {
		end = c.restore + "; END"
	}
	rollback, commit, proveAndCommit := block+"ROLLBACK; "+end, block+"COMMIT; "+end, block+release+"; COMMIT; "+end
	keep := c.share
	var chained string
	if keep >= 2*ownStatements {
		keep -= ownStatements
		c.prepared = c.prepare(t, proveAndCommit)
		chained = c.prepared.chained
	}

	return &sqlstore.Shortcuts{
		Claim:    c.claimWithBegin,
		Chained:  chained,
		Reset:    rollback,
		Rollback: func(string) string { return rollback },
		Commit: func(ctx context.Context, sc *sqlstore.Shortcut, conn sqlstore.DriverConn, _ string, proved bool) error {
			text := proveAndCommit
			if proved {
				text = commit
			} else if c.prepares(sc) {
				text = c.prepared.end(sc)
			}
			if unlock := sc.Unlock(); unlock != "" {
				text = block + text + "; " + unlock + "; END"
			}
			_, err := conn.ExecContext(context.WithoutCancel(ctx), text, nil) // as with the driver's Commit
			if number(err) == noSuchSavepoint {
				return fmt.Errorf("%w: %w", driver.ErrEnded, err)
			}
			return err
		},
		CommitUnlocks: true,

		Keep: min(keep, sqlstore.MostKept), Skips: true,
		Stale:   func(err error) bool { return number(err) == unknownStatement || number(err) == needsPrepare },
		Crowded: func(err error) bool { return number(err) == tooManyStatements },
	}
}

// mayKeep returns how many prepared statements a connection may keep. The server has one limit for all clients: half of
// it stays free even if all its connections are ours.
func (v variables) mayKeep() int {
	statements, _ := strconv.Atoi(v["max_prepared_stmt_count"])
	connections, _ := strconv.Atoi(v["max_connections"])
	return statements / max(1, connections) / 2
}

func isBare(ctx context.Context, db *sql.DB) bool {
	conn, err := sqldb.MySQL.Connect(ctx, db)
	if err != nil {
		return false
	}
	defer conn.Release(nil)
	return sqlstore.IsBare(conn.Driver, "github.com/go-sql-driver/mysql")
}

// parsedWith has the settings that a prepared statement keeps from the time when it was prepared.
const parsedWith = "CONCAT_WS(' ', DATABASE(), @@sql_mode, @@character_set_client, @@collation_connection, @@time_zone)"

// beginSteps returns the statements that change the session and begin the transaction.
func (c *claimer) beginSteps(level sql.IsolationLevel) (steps []string) {
	if c.set != "" {
		steps = append(steps, c.set)
	}
	if level != sql.LevelDefault {
		steps = append(steps, "SET TRANSACTION ISOLATION LEVEL "+strings.ToUpper(level.String()))
	}
	return append(steps, "START TRANSACTION")
}

// begin returns beginSteps as a part of a block.
func (c *claimer) begin(level sql.IsolationLevel) string {
	return strings.Join(c.beginSteps(level), "; ") + "; "
}

// claimWithBegin sends the settings and START TRANSACTION in the block of the claim. It always waits for ShortcutWait,
// because the server's limits are whole seconds.
func (c *claimer) claimWithBegin(sc *sqlstore.Shortcut, t sqlstore.Table, claim driver.Claim, level sql.IsolationLevel, _ time.Duration) (i sqlstore.Inserted, err error) {
	cs := []driver.Claim{claim}
	var text string
	var args []driversql.NamedValue
	switch {
	case !c.prepares(sc):
		text = c.claimBlock(c.begin(level), t, cs, sqlstore.ShortcutWait)
	case sc.Inherited():
		text = c.prepared.chained
		args = arguments(t, claim)
	default:
		text = c.prepared.claim(sc, t, claim, level)
	}

	ctx, tx := sc.Tx()
	var session sql.NullString
	err = sc.Begin(func() (err error) {
		i.At, err = inserting(ctx, tx, cs, func() (at time.Time, err error) {
			err = sc.Row(text, args, func(row []driversql.Value) error {
				var micros sql.NullInt64
				err := cmp.Or(micros.Scan(row[0]), session.Scan(row[1]))
				at = time.UnixMicro(micros.Int64)
				return err
			})
			return at, err
		})
		return err
	})
	if err == nil && !i.At.IsZero() {
		err = sc.Keep(session.String)
	}
	return i, err
}
