package pgxinbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// innerTx is a transaction that a repository began inside a handler's, or a savepoint in that. The session's mu guards it.
type innerTx struct {
	member

	sender    *join.Sender // of the outermost
	parent    *innerTx     // nil if the Pool began it
	savepoint string       // the statement that creates it, if it has a parent
	ended     bool
	lost      error // see member.lose
}

var levels = map[pgx.TxIsoLevel]sql.IsolationLevel{
	"":                  sql.LevelDefault,
	pgx.ReadUncommitted: sql.LevelReadUncommitted,
	pgx.ReadCommitted:   sql.LevelReadCommitted,
	pgx.RepeatableRead:  sql.LevelRepeatableRead,
	pgx.Serializable:    sql.LevelSerializable,
}

func (m member) begin(ctx context.Context, o pgx.TxOptions) (pgx.Tx, error) {
	s, t := m.session, &innerTx{member: m, sender: &join.Sender{Pool: m.pool}}
	t.tx = t

	err := m.enter(ctx, func() (err error) {
		level, known := levels[o.IsoLevel]
		switch {
		case o.BeginQuery != "" || o.CommitQuery != "":
			return s.join.Refuse(errors.New("begin: a savepoint has no BeginQuery or CommitQuery: use the other options"))
		case !known:
			return s.join.Refuse(fmt.Errorf("begin: IsoLevel is %q: use a constant of package pgx", o.IsoLevel))
		}
		t.sender.Tx, err = s.join.Begin(ctx, s.own, sql.TxOptions{Isolation: level, ReadOnly: o.AccessMode == pgx.ReadOnly})
		return err
	})
	if err != nil {
		return nil, err
	}

	s.join.Tx().Bind(t)
	return t, nil
}

// open reports whether t accepts statements. nil, which is the handler's transaction, does.
func (t *innerTx) open() bool { return t == nil || !t.ended && t.parent.open() }

func (t *innerTx) Begin(ctx context.Context) (pgx.Tx, error) {
	inner := &innerTx{member: t.member, sender: t.sender, parent: t}
	inner.tx, inner.savepoint = inner, "SAVEPOINT sekali_"+strconv.FormatInt(t.session.savepoints.Add(1), 10)
	if _, err := t.Exec(ctx, inner.savepoint); err != nil {
		return nil, err
	}

	t.session.join.Tx().Bind(inner)
	return inner, nil
}

func (t *innerTx) Commit(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return errors.Join(fmt.Errorf("%w: %w", pgx.ErrTxCommitRollback, err), t.Rollback(ctx))
	}

	_ = t.enter(t.session.own, func() error { // end reports its errors
		if t.lost == nil {
			return nil
		}
		return member{session: t.session, tx: t.parent}.lose(t.lost)
	})
	return t.end("RELEASE ", func() error { return t.sender.Tx.Commit(pgx.ErrTxCommitRollback) })
}

func (t *innerTx) Rollback(context.Context) error { return t.end("ROLLBACK TO ", t.sender.Tx.Rollback) }

// end closes a savepoint with a statement, and the outermost with fn.
func (t *innerTx) end(verb string, fn func() error) error {
	s := t.session
	return t.enter(s.own, func() error {
		t.ended = true
		if t.parent == nil {
			defer s.join.Leave(t.sender)
			return fn()
		}

		batch := []join.Statement{{SQL: verb + t.savepoint}}
		return s.join.Send(s.own, t.sender, batch, func() error { return s.Control(batch[0].SQL) })
	})
}

func (t *innerTx) Prepare(ctx context.Context, name, sql string) (sd *pgconn.StatementDescription, err error) {
	err = t.run(ctx, []join.Statement{{SQL: "SELECT 1"}}, func(conn *pgx.Conn) (err error) { // preparing changes nothing
		if _, err := t.session.allow(sql); err != nil {
			return err
		}
		sd, err = conn.Prepare(ctx, name, t.session.store.rules.Rewrite(sql))
		if err == nil {
			t.session.noteName(name, sql)
		}
		return err
	})
	return sd, err
}

func (t *innerTx) Conn() *pgx.Conn { return t.unseen().Conn() }

func (t *innerTx) LargeObjects() pgx.LargeObjects { return t.unseen().LargeObjects() }

// unseen notes that t may write through the connection itself.
func (t *innerTx) unseen() *handle {
	s := t.session
	s.mu.Lock()
	defer s.mu.Unlock()
	t.sender.Tx.Unseen()
	return &s.handle
}
