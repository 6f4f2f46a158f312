package sqlstore

import (
	"context"
	driversql "database/sql/driver"
	"errors"
	"io"
	"sync/atomic"
)

// replies records whether every statement of a shortcut's transaction has succeeded.
//
// MySQL rolls a transaction back after errors such as a deadlock, and then accepts a COMMIT. The handle does not see
// all such errors: they can also come from Row.Scan, Rows.Close or a statement that the handler has prepared. A shortcut
// sits below package sql, where every reply passes. If none was an error, the server has rolled nothing back.
type replies struct {
	failed atomic.Bool
	open   atomic.Int32 // results whose unread part may still hold an error
}

// allSucceeded reports whether every reply was read to its end, and none was an error.
func (r *replies) allSucceeded() bool { return r.open.Load() == 0 && !r.failed.Load() }

// note records the outcome of a call to the driver, and returns err.
func (r *replies) note(err error) error {
	if err != nil && !errors.Is(err, driversql.ErrSkip) {
		r.failed.Store(true)
	}
	return err
}

// noteUnlessEOF is note for a call that reports the end of a result with io.EOF.
func (r *replies) noteUnlessEOF(err error) error {
	if err == io.EOF { //nolint:errorlint // as in package sql, a wrapped io.EOF is a failure
		return err
	}
	return r.note(err)
}

// watchStmt records the outcome of a prepare, and returns a statement that records those of its executions.
func (r *replies) watchStmt(stmt driversql.Stmt, err error) (driversql.Stmt, error) {
	if err != nil {
		return nil, r.note(err)
	}

	prepared, ok := stmt.(preparedStmt)
	if !ok {
		r.failed.Store(true) // its errors would go unseen
		return stmt, nil
	}
	return &watchedStmt{preparedStmt: prepared, replies: r}, nil
}

// watchRows records the outcome of a query, and returns a result that records the errors which come later.
func (r *replies) watchRows(rows driversql.Rows, err error) (driversql.Rows, error) {
	if err != nil {
		return nil, r.note(err)
	}

	described, ok := rows.(describedRows)
	if !ok {
		r.failed.Store(true) // its errors would go unseen
		return rows, nil
	}
	r.open.Add(1)
	return &watchedRows{describedRows: described, replies: r}, nil
}

// watchedStmt is a prepared statement that reports to replies. Its connection converts the arguments.
type watchedStmt struct {
	preparedStmt

	replies *replies
}

// ExecContext implements driversql.StmtExecContext.
func (s *watchedStmt) ExecContext(ctx context.Context, args []driversql.NamedValue) (driversql.Result, error) {
	result, err := s.preparedStmt.ExecContext(ctx, args)
	return result, s.replies.note(err)
}

// QueryContext implements driversql.StmtQueryContext.
func (s *watchedStmt) QueryContext(ctx context.Context, args []driversql.NamedValue) (driversql.Rows, error) {
	return s.replies.watchRows(s.preparedStmt.QueryContext(ctx, args))
}

// describedRows has the optional methods that the results of MySQL's driver have.
type describedRows interface {
	driversql.RowsNextResultSet
	driversql.RowsColumnTypeDatabaseTypeName
	driversql.RowsColumnTypeNullable
	driversql.RowsColumnTypePrecisionScale
	driversql.RowsColumnTypeScanType
}

// watchedRows is a result that reports to replies.
type watchedRows struct {
	describedRows

	replies *replies
}

// Next implements driversql.Rows.
func (r *watchedRows) Next(dest []driversql.Value) error {
	return r.replies.noteUnlessEOF(r.describedRows.Next(dest))
}

// NextResultSet implements driversql.RowsNextResultSet.
func (r *watchedRows) NextResultSet() error {
	return r.replies.noteUnlessEOF(r.describedRows.NextResultSet())
}

// Close implements driversql.Rows. The driver reads the rest of the result here. Package sql calls it once.
func (r *watchedRows) Close() error {
	defer r.replies.open.Add(-1)
	return r.replies.note(r.describedRows.Close())
}

// ColumnTypeLength implements driversql.RowsColumnTypeLength, which only some versions of the driver have.
func (r *watchedRows) ColumnTypeLength(i int) (length int64, ok bool) {
	if rows, has := r.describedRows.(driversql.RowsColumnTypeLength); has {
		return rows.ColumnTypeLength(i)
	}
	return 0, false
}
