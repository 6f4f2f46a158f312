package postgres

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// probeWait limits the wait for a connection of a pool that is in use.
const probeWait = time.Second

// CheckPooler refuses a driver that keeps prepared statements behind a pooler that does not. It runs one query on two
// connections in turn: a pooler usually gives both the same server, which then has the statement already. If that
// proves nothing, the first claim that fails has the same error.
func CheckPooler(ctx context.Context, db *sql.DB) error {
	if db.Stats().MaxOpenConnections == 1 {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, probeWait)
	defer cancel()

	for range 2 {
		conn, err := db.Conn(limited)
		if err != nil {
			break
		}
		defer func() { _ = conn.Close() }() // held, so that the next one is another

		if err := probe(ctx, conn); sqldb.IsPoolerError(err) {
			return err
		}
	}
	return nil
}

func probe(ctx context.Context, conn *sql.Conn) error {
	tx, err := conn.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()

	return tx.QueryRowContext(ctx, "SELECT 'sekali'").Scan(new(string))
}

// BehindPgpool reports whether Pgpool-II answers for the server. It sends a text with several statements only to the
// primary, but a single BEGIN, SAVEPOINT or COMMIT to the standby, too. So it would split a transaction with shortcuts.
// PostgreSQL itself answers the question with an error, and logs that.
func BehindPgpool(ctx context.Context, db *sql.DB) (_ bool, err error) {
	tx, err := sqldb.Postgres.Begin(ctx, db, sql.TxOptions{ReadOnly: true}, sqldb.DefaultTimeout)
	if err != nil {
		return false, err
	}
	defer tx.End(&err)

	_, err = tx.ExecContext(tx.Context(), "SHOW pool_version /* Sekali looks for Pgpool-II; an error is harmless */")
	if sqldb.SQLState(err) != "" && Class(err) != driver.Down {
		return false, nil
	}
	return err == nil, err
}
