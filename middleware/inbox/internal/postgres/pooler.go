package postgres

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/sqldb"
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
