package pgxinbox

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
)

// Pool has the query methods of a pgxpool.Pool, and joins the claim. It is safe for concurrent use. See [DB].
type Pool struct {
	pool   *pgxpool.Pool
	shared join.Pool
}

// DB is [inbox.Inbox.DB] for pgx. Pass the pool that [Open] got, and give the result to your repositories.
//
// With the context of a handler or of [inbox.Inbox.InTx], statements run in that transaction, one at a time, and
// Begin makes a savepoint. Others see nothing before the handler has returned: notify them through the outbox.
// Transactions of several goroutines take turns. A handler whose inbox has another pool must use [inbox.OnPool].
//
// c must choose what happens to a statement whose context has no transaction, or DB panics. Strict refuses the
// statement, unless the context comes from [inbox.AllowPool]. Lenient runs it on pool.
//
// The run fails if a transaction is left open, or if its Rollback would undo a write that was made outside of it.
// Results are read into memory, so a loop over rows may write. Read more than c.MaxBuffer through [Tx].
func DB(pool *pgxpool.Pool, c inbox.DBConfig) *Pool {
	if err := join.CheckChoice(c); err != nil {
		panic("pgxinbox.DB: " + err.Error())
	}
	if c.MaxBuffer <= 0 {
		c.MaxBuffer = defaultMaxBuffer
	}
	return &Pool{pool: pool, shared: join.Pool{
		DBConfig: c, Database: pool, Words: &postgres.Words, Refusals: join.RefusalsOf(pool),
	}}
}

const defaultMaxBuffer = 16 << 20

// querier is where a statement goes.
type querier interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
	CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (int64, error)
}

// session returns the transaction of ctx on this pool, or nil. It is an error if ctx has only others.
func (p *Pool) session(ctx context.Context) (*session, error) {
	scope := txn.ScopeOf(ctx)
	if found := p.shared.Find(scope); found != nil {
		s, _ := found.Conn().(*session)
		return s, nil
	}
	if scope.Tx != nil && !scope.OnPool {
		return nil, errOtherPool
	}
	return nil, nil
}

func (p *Pool) route(ctx context.Context, query string) querier {
	s, err := p.session(ctx)
	if s != nil {
		s.joined.used.Store(true)
		return member{session: s, pool: &p.shared}
	}

	if err != nil {
		return refusal{p.shared.Refusals.Refuse(p.shared.Logger, "pgxinbox.DB", err)}
	}
	if err := p.shared.AdmitOutside(ctx, query); err != nil {
		return refusal{err}
	}
	return p.watch(ctx, p.pool)
}

// Exec is that of pgxpool.Pool.
func (p *Pool) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return p.route(ctx, sql).Exec(ctx, sql, args...)
}

// Query is that of pgxpool.Pool.
func (p *Pool) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return p.route(ctx, sql).Query(ctx, sql, args...)
}

// QueryRow is that of pgxpool.Pool.
func (p *Pool) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return p.route(ctx, sql).QueryRow(ctx, sql, args...)
}

// SendBatch is that of pgxpool.Pool.
func (p *Pool) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	return p.route(ctx, "").SendBatch(ctx, b)
}

// CopyFrom is that of pgxpool.Pool. In a handler, src must not send statements.
func (p *Pool) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (int64, error) {
	return p.route(ctx, "").CopyFrom(ctx, table, columns, src)
}

// Ping is that of pgxpool.Pool. It needs no transaction, even with Strict.
func (p *Pool) Ping(ctx context.Context) error {
	if s, _ := p.session(ctx); s != nil {
		_, err := p.Exec(ctx, "SELECT 1")
		return err
	}
	return p.pool.Ping(ctx)
}

// Begin is BeginTx without options.
func (p *Pool) Begin(ctx context.Context) (pgx.Tx, error) { return p.BeginTx(ctx, pgx.TxOptions{}) }

// BeginTx begins a transaction. In a handler it is a savepoint, whose isolation cannot exceed Config.Isolation.
func (p *Pool) BeginTx(ctx context.Context, o pgx.TxOptions) (pgx.Tx, error) {
	switch q := p.route(ctx, "").(type) {
	case member:
		return q.begin(ctx, o)
	case refusal:
		return nil, q.err
	}
	return p.outside(p.pool.BeginTx(ctx, o))
}
