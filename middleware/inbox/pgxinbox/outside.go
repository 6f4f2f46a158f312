package pgxinbox

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/core/join"
)

var (
	errOtherPool = errors.New("the handler's transaction is on another pool: " +
		"pass the same pool to pgxinbox.Open and pgxinbox.DB, or use inbox.OnPool(ctx) for another database")
	errBegunOutside = errors.New("this transaction began outside of the handler's: pass the handler's context to Begin")
)

// outsideTx is a transaction on the pool itself. It refuses the statements of a handler, because it would commit
// them without the claim.
type outsideTx struct {
	pgx.Tx

	pool *Pool
}

func (p *Pool) outside(tx pgx.Tx, err error) (pgx.Tx, error) {
	if err != nil {
		return nil, err
	}
	return &outsideTx{tx, p}, nil
}

func (t *outsideTx) route(ctx context.Context) querier {
	if s, _ := t.pool.session(ctx); s != nil {
		_ = s.Locked(func() error { return s.join.Refuse(errBegunOutside) })
		return refusal{errBegunOutside}
	}
	return t.pool.watch(ctx, t.Tx)
}

func (t *outsideTx) Begin(ctx context.Context) (pgx.Tx, error) {
	return t.pool.outside(t.Tx.Begin(ctx))
}

func (t *outsideTx) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return t.route(ctx).Exec(ctx, sql, args...)
}

func (t *outsideTx) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return t.route(ctx).Query(ctx, sql, args...)
}

func (t *outsideTx) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return t.route(ctx).QueryRow(ctx, sql, args...)
}

func (t *outsideTx) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	return t.route(ctx).SendBatch(ctx, b)
}

func (t *outsideTx) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (int64, error) {
	return t.route(ctx).CopyFrom(ctx, table, columns, src)
}

// watched sends statements that join no transaction, and reports them.
type watched struct {
	to      querier
	outside join.Outside
}

func (p *Pool) watch(ctx context.Context, to querier) querier {
	if o := p.shared.Outside(ctx); o != (join.Outside{}) {
		return watched{to, o}
	}
	return to
}

func (w watched) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	w.outside.Note(sql)
	return w.to.Exec(ctx, sql, args...)
}

func (w watched) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	w.outside.Note(sql)
	return w.to.Query(ctx, sql, args...)
}

func (w watched) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	w.outside.Note(sql)
	return w.to.QueryRow(ctx, sql, args...)
}

func (w watched) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	for _, q := range b.QueuedQueries {
		w.outside.Note(q.SQL)
	}
	return w.to.SendBatch(ctx, b)
}

func (w watched) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (int64, error) {
	w.outside.Note("COPY " + table.Sanitize())
	return w.to.CopyFrom(ctx, table, columns, src)
}

// refusal answers every statement with an error.
type refusal struct{ err error }

func (r refusal) Exec(context.Context, string, ...any) (pgconn.CommandTag, error) {
	return pgconn.CommandTag{}, r.err
}

func (r refusal) Query(context.Context, string, ...any) (pgx.Rows, error) {
	return failedRows(r.err), r.err
}

func (r refusal) QueryRow(context.Context, string, ...any) pgx.Row { return row{failedRows(r.err)} }

func (r refusal) SendBatch(_ context.Context, b *pgx.Batch) pgx.BatchResults {
	return pgx.FailedBatchResults(b, r.err)
}

func (r refusal) CopyFrom(context.Context, pgx.Identifier, []string, pgx.CopyFromSource) (int64, error) {
	return 0, r.err
}
