package sqlstore

import (
	"cmp"
	"context"
	driversql "database/sql/driver"
	"io"
)

// Row sends a claim, and calls read for its row, if it has one. It bypasses package sql, which would start a goroutine
// for the result.
func (sc *Shortcut) Row(text string, args []driversql.NamedValue, read func(row []driversql.Value) error) error {
	var err error
	closed := sc.conn.Raw(func(any) error { // its lock keeps out the rollback at the deadline
		err = sc.row(sc.session.ctx, text, args, read)
		return nil // for ErrBadConn, Raw would wait until the transaction has ended
	})
	return cmp.Or(err, closed)
}

// row leaves the first result on lib/pq open, though read to its end. Until the shortcut closes it, the driver watches
// its context, and cancels whatever statement runs, as it does for a transaction of its own.
func (sc *Shortcut) row(ctx context.Context, text string, args []driversql.NamedValue, read func(row []driversql.Value) error) (err error) {
	if err := ctx.Err(); err != nil { // package sql may have rolled back already
		return err
	}
	startsWatch := sc.watch == nil && sc.session.store.d.WatchesTx
	if startsWatch {
		ctx = sc.life
	} else if sc.watch != nil {
		ctx = context.Background()
	}

	var rows driversql.Rows
	if text != sc.shortcuts.Chained {
		rows, err = sc.raw.QueryContext(ctx, text, args)
	} else {
		rows, err = sc.kept.chained[text].QueryContext(ctx, args)
	}
	if err != nil {
		return err
	}

	err = sc.readAll(rows, read)
	if startsWatch {
		sc.watch = rows
		return err
	}
	return cmp.Or(err, rows.Close())
}

func (sc *Shortcut) readAll(rows driversql.Rows, read func(row []driversql.Value) error) error {
	var unreadable error
	if columns := len(rows.Columns()); columns != len(sc.values) {
		sc.values = make([]driversql.Value, columns)
	}
	for {
		err := rows.Next(sc.values)
		if err == io.EOF { //nolint:errorlint // as package sql compares it
			return unreadable
		}
		if err != nil {
			return err
		}
		unreadable = cmp.Or(unreadable, read(sc.values))
	}
}

func (sc *Shortcut) unwatch() {
	if sc.watch != nil && sc.watch.Close() != nil {
		sc.broken = true
	}
}

// interrupt lets the end of ctx cancel the transaction's statement, until done is called. The statement itself gets no
// context that can end: for a prepared one, lib/pq would wait without a limit until a frozen server has cancelled it.
func (sc *Shortcut) interrupt(ctx context.Context) (_ context.Context, done func()) {
	switch {
	case sc.watch == nil || ctx.Done() == nil:
		return ctx, nil
	case ctx.Done() == sc.session.ctx.Done():
		return context.Background(), nil
	}

	stop := context.AfterFunc(ctx, sc.kill)
	return context.Background(), func() {
		if !stop() { // or the cancel request could hit a later statement
			sc.borrowed.Sever()
		}
	}
}

func (sc *Shortcut) execKept(ctx context.Context, stmt preparedStmt, args []driversql.NamedValue) (driversql.Result, error) {
	ctx, done := sc.interrupt(ctx)
	if done != nil {
		defer done()
	}
	return stmt.ExecContext(ctx, args)
}

func (sc *Shortcut) queryKept(ctx context.Context, stmt preparedStmt, args []driversql.NamedValue) (driversql.Rows, error) {
	ctx, done := sc.interrupt(ctx)
	rows, err := stmt.QueryContext(ctx, args)
	if done == nil {
		return rows, err
	}
	if typed, ok := rows.(pqRows); ok && err == nil {
		return interruptibleRows{typed, done}, nil
	}
	done()
	return rows, err
}

// pqRows is what package sql uses of the result of one statement.
type pqRows interface {
	driversql.RowsColumnTypeScanType
	driversql.RowsColumnTypeDatabaseTypeName
	driversql.RowsColumnTypeLength
	driversql.RowsColumnTypePrecisionScale
}

type interruptibleRows struct {
	pqRows

	done func()
}

// Close implements driversql.Rows.
func (r interruptibleRows) Close() error {
	defer r.done()
	return r.pqRows.Close()
}
