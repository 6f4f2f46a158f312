package ctxkey

import "context"

// RowScanner is a handle outside database/sql that reads one row. Without a row, the error wraps sql.ErrNoRows.
type RowScanner interface {
	ScanRow(ctx context.Context, into []any, query string, args ...any) error
}
