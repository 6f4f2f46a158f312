package sqldb

import (
	"context"
	"database/sql"
	"errors"
)

// Writable reads from the catalog whether tables accept our rows.
func (db *DB) Writable(ctx context.Context, tables ...TableSpec) (r WriteReport, err error) {
	if db.areKnownWritable(ctx, db.pool, tables) {
		return WriteReport{}, nil
	}

	err = db.Read(ctx, func(q *Tx) {
		tx, _ := q.sql.(*sql.Tx) // Read always begins one
		r, q.Err = db.CheckWritable(ctx, tx, "", tables...)
	})
	return r, err
}

var errRehearsed = errors.New("the rehearsal is over")

// Rehearse runs fn in a transaction and rolls it back. It returns the first error of its statements.
func (db *DB) Rehearse(ctx context.Context, fn func(q *Tx)) error {
	err := db.Write(ctx, func(q *Tx) error {
		fn(q)
		return errRehearsed
	})
	if errors.Is(err, errRehearsed) {
		return nil
	}
	return err
}
