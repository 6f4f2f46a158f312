package joining

import (
	"context"
	"database/sql"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A handle is a pool, a connection or a transaction of either API.
type handle interface {
	exec(ctx context.Context, text string, args ...any) (rows int64, err error)
	// query returns the first column of all rows.
	query(ctx context.Context, text string, args ...any) (string, error)
	begin(ctx context.Context, readOnly bool) (handle, error)
	acquire(ctx context.Context) (handle, error)
	// end commits, rolls back or releases.
	end(ctx context.Context, v verb) error
}

type sqlHandle struct {
	on interface {
		ExecContext(ctx context.Context, text string, args ...any) (sql.Result, error)
		QueryContext(ctx context.Context, text string, args ...any) (*sql.Rows, error)
	}
}

func (h sqlHandle) exec(ctx context.Context, text string, args ...any) (int64, error) {
	result, err := h.on.ExecContext(ctx, text, args...)
	if err != nil {
		return 0, err
	}
	n, _ := result.RowsAffected() // not every statement has a number
	return n, nil
}

func (h sqlHandle) query(ctx context.Context, text string, args ...any) (string, error) {
	rows, err := h.on.QueryContext(ctx, text, args...)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	return firstColumn(rows)
}

func firstColumn(rows interface {
	Next() bool
	Scan(into ...any) error
	Err() error
},
) (string, error) {
	var values []string
	for rows.Next() {
		var value sql.NullString
		if err := rows.Scan(&value); err != nil {
			return "", err
		}
		values = append(values, value.String)
	}
	return strings.Join(values, ","), rows.Err()
}

func (h sqlHandle) begin(ctx context.Context, readOnly bool) (handle, error) {
	var options *sql.TxOptions
	if readOnly {
		options = &sql.TxOptions{ReadOnly: true}
	}
	tx, err := h.on.(interface {
		BeginTx(ctx context.Context, options *sql.TxOptions) (*sql.Tx, error)
	}).BeginTx(ctx, options)
	return sqlHandle{tx}, err
}

func (h sqlHandle) acquire(ctx context.Context) (handle, error) {
	conn, err := h.on.(*sql.DB).Conn(ctx)
	return sqlHandle{conn}, err
}

func (h sqlHandle) end(_ context.Context, v verb) error {
	switch v {
	case commit:
		return h.on.(*sql.Tx).Commit()
	case rollback:
		return h.on.(*sql.Tx).Rollback()
	default:
		return h.on.(*sql.Conn).Close()
	}
}

type pgxHandle struct {
	on interface {
		Exec(ctx context.Context, text string, args ...any) (pgconn.CommandTag, error)
		Query(ctx context.Context, text string, args ...any) (pgx.Rows, error)
	}
}

func (h pgxHandle) exec(ctx context.Context, text string, args ...any) (int64, error) {
	tag, err := h.on.Exec(ctx, text, args...)
	return tag.RowsAffected(), err
}

func (h pgxHandle) query(ctx context.Context, text string, args ...any) (string, error) {
	rows, err := h.on.Query(ctx, text, args...)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	return firstColumn(rows)
}

func (h pgxHandle) begin(ctx context.Context, readOnly bool) (handle, error) {
	var options pgx.TxOptions
	if readOnly {
		options.AccessMode = pgx.ReadOnly
	}
	tx, err := h.on.(interface {
		BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error)
	}).BeginTx(ctx, options)
	return pgxHandle{tx}, err
}

// acquire returns the joining pool itself, which has no Acquire. A plain pool may give one connection to all
// statements of a goroutine, too.
func (h pgxHandle) acquire(ctx context.Context) (handle, error) {
	if plain, ok := h.on.(*pgxpool.Pool); ok {
		conn, err := plain.Acquire(ctx)
		return pgxHandle{conn}, err
	}
	return h, nil
}

func (h pgxHandle) end(ctx context.Context, v verb) error {
	switch v {
	case commit:
		return h.on.(pgx.Tx).Commit(ctx)
	case rollback:
		return h.on.(pgx.Tx).Rollback(ctx)
	default:
		if conn, ok := h.on.(*pgxpool.Conn); ok {
			conn.Release()
		}
		return nil
	}
}
