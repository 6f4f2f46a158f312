package sqlstore

import (
	"context"
	driversql "database/sql/driver"
	"io"
)

// watch is the result of a claim on lib/pq. It is read to its end, but closed only after the transaction. Until then the
// driver watches its context, and cancels whatever statement runs, as it does for a transaction of its own.
type watch struct {
	driversql.Rows

	cancel context.CancelFunc
}

func (sc *Shortcut) claimAndWatch(ctx context.Context, claim string, args []driversql.NamedValue) (driversql.Rows, error) {
	ctx, cancel := context.WithCancel(ctx)
	rows, err := sc.raw.QueryContext(ctx, claim, args)
	if err != nil {
		cancel()
		return nil, err
	}
	sc.watch = &watch{rows, cancel}
	return sc.watch, nil
}

// Close implements driversql.Rows.
func (w *watch) Close() (err error) {
	for err == nil {
		err = w.Next(nil)
	}
	if err == io.EOF { //nolint:errorlint // as package sql compares it
		return nil
	}
	return err
}

func (sc *Shortcut) unwatch() {
	if w := sc.watch; w != nil {
		sc.broken = w.Rows.Close() != nil || sc.broken
		w.cancel()
	}
}

// interrupt lets the end of ctx cancel the transaction's statement, until done is called. The statement itself gets no
// context that can end: for a prepared one, lib/pq would wait without a limit until a frozen server has cancelled it.
func (sc *Shortcut) interrupt(ctx context.Context) (_ context.Context, done func()) {
	switch {
	case sc.watch == nil || ctx.Done() == nil:
		return ctx, nil
	case ctx.Done() == sc.session.ctx.Done():
		return context.WithoutCancel(ctx), nil
	}

	stop := context.AfterFunc(ctx, sc.watch.cancel)
	return context.WithoutCancel(ctx), func() {
		if !stop() { // or the cancel request could hit a later statement
			sc.session.conn.Sever()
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
