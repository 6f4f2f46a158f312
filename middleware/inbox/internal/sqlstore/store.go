package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Store is a driver.Store on database/sql.
type Store struct {
	*Admin

	db     *sql.DB
	rules  *join.Rules
	churn  churn
	spares *spares

	joining atomic.Pointer[joinPool] // the first one of DB, see handle.SQLTx

	renewing sync.Mutex // see renew
}

var (
	_ driver.Store    = (*Store)(nil)
	_ sqldb.PoolGauge = (*Store)(nil)
)

// New returns a store. The tables must have been checked.
func New(db *sql.DB, d *Backend, t Table, levels join.Isolation) *Store {
	admin := NewAdmin(func() (*sql.DB, func() error) { return db, func() error { return nil } }, d, t)
	rules := &join.Rules{
		Database: db, Refusals: join.RefusalsOf(db),
		Words: &d.Words, Class: d.Class, State: d.State, Isolation: levels,
	}
	return &Store{Admin: admin, db: db, rules: rules, spares: newSpares(db)}
}

// MaxOpen implements driver.Store. If transactions take turns in memory, they need no
// connection while they wait, so the pool limits nothing.
func (s *Store) MaxOpen() int {
	if s.d.Enter != nil {
		return 0
	}
	return s.db.Stats().MaxOpenConnections
}

// PoolIsFull implements sqldb.PoolGauge. If transactions take turns in memory, any of them can hold up the others.
func (s *Store) PoolIsFull() bool {
	stats := s.db.Stats()
	return s.d.Enter != nil || stats.MaxOpenConnections > 0 && stats.InUse >= stats.MaxOpenConnections
}

// Begin implements driver.Store.
//
// A connection of the pool may be unusable: its server went away or became a standby, or
// somebody left it with another role or search path. Then the next one is tried, once for
// each that was idle and once more.
func (s *Store) Begin(ctx context.Context, c driver.Claim, wait time.Duration) (_ driver.Session, record driver.Record, err error) {
	level, tx, shortcuts := s.rules.LevelFor(ctx, false), txn.From(ctx), s.d.Shortcuts
	claim := func(session *session) (err error) {
		session.consumer = c.Consumer
		record, err = session.claim(c, wait)
		return err
	}
	claimOnShortcut := func(session *session) (err error) {
		session.consumer = c.Consumer
		if session.inserted, err = shortcuts.Claim(session.shortcut, s.t, c, s.toName(level), wait); err == nil {
			record, err = session.record(c)
		}
		return err
	}

	s.churn.observe(s.db.Stats())
	if shortcuts.admits(tx, c) {
		began := time.Now()
		session, err := s.try(ctx, wait, level, true, claimOnShortcut)
		left := txn.ClaimWait(ctx, wait) - time.Since(began)
		switch class := s.d.Class(err); {
		case err == nil:
			return session, record, nil
		case errors.Is(err, sqldb.ErrUnresponsive), ctx.Err() != nil, errors.Is(err, driver.ErrBusy) && left <= 0:
			return nil, record, Because(ctx, err)
		case errors.Is(err, driver.ErrBusy):
			tx.ClaimWait = left
		case class == driver.Plain, class == driver.Config, shortcuts.Keep > 0 && shortcuts.Crowded(err):
			shortcuts.suspend()
		}
	}
	session, err := s.begin(ctx, wait, level, claim) // it also decides what the error of a shortcut means
	return session, record, err
}

// toName returns the level that BEGIN must name. That can cost a round trip.
func (s *Store) toName(level sql.IsolationLevel) sql.IsolationLevel {
	if level == s.d.Isolation {
		return sql.LevelDefault
	}
	return level
}

// BeginBatch implements driver.Store.
func (s *Store) BeginBatch(ctx context.Context, cs []driver.Claim, wait time.Duration) (_ driver.Session, records []driver.Record, err error) {
	s.churn.observe(s.db.Stats())
	session, err := s.begin(ctx, wait, s.rules.LevelFor(ctx, true), func(session *session) error {
		records, err = s.d.ClaimAll(ctx, session.tx, s.t, cs, wait)
		if err != nil || len(records) > 0 {
			return err
		}
		found, err := s.lookup(ctx, session.tx, cs) // MySQL inserts all or nothing
		fresh := slices.DeleteFunc(found, func(r driver.Record) bool { return r.Found })
		if err != nil || len(fresh) == 0 {
			return err
		}
		cs := make([]driver.Claim, len(fresh))
		for i, r := range fresh {
			cs[i] = r.Claim
		}
		records, err = s.d.ClaimAll(ctx, session.tx, s.t, cs, wait)
		return err
	})
	return session, records, err
}

// begin begins a transaction, and calls claim in it.
func (s *Store) begin(ctx context.Context, wait time.Duration, isolation sql.IsolationLevel, claim func(*session) error) (driver.Session, error) {
	for left := s.db.Stats().Idle + s.spares.count(); ; left-- {
		session, err := s.try(ctx, wait, isolation, false, claim)
		if err == nil {
			return session, nil
		}
		class := s.d.Class(err)
		unresponsive := errors.Is(err, sqldb.ErrUnresponsive)
		if left <= 0 || unresponsive || ctx.Err() != nil || class != driver.Down && class != driver.Config {
			return nil, Because(ctx, err)
		}
	}
}

func (s *Store) try(ctx context.Context, wait time.Duration, isolation sql.IsolationLevel, shortcut bool, claim func(*session) error) (_ *session, err error) {
	leave := func() {}
	if s.d.Enter != nil {
		if leave, err = s.d.Enter(ctx, wait); err != nil {
			return nil, err
		}
	}
	conn, spare, err := s.connect(ctx, isolation, shortcut)
	if err != nil {
		leave()
		return nil, fmt.Errorf("connect: %w", err)
	}
	session := &session{store: s, ctx: ctx, conn: conn, leave: leave}
	j := &session.handle.joined
	session.handle.session, j.handle = session, &session.handle
	j.join.Init(ctx, j, &j.mu, s.rules, isolation, wait)
	if shortcut {
		err = session.openShortcut(spare, isolation)
	} else {
		err = conn.Within(sqldb.ReplyTimeout, func() error { return session.begin(s.toName(isolation)) })
	}
	if err == nil {
		err = claim(session)
	}
	if err != nil {
		session.broken, session.cause = true, err
		session.end()
		return nil, err
	}
	return session, nil
}

// connect returns a spare with its connection, or else a connection of the pool.
func (s *Store) connect(ctx context.Context, level sql.IsolationLevel, shortcut bool) (*sqldb.Conn, *Shortcut, error) {
	if shortcut && ctx.Err() == nil {
		spare := s.spares.take(level)
		if spare != nil && spare.rules.Expired() {
			conn, err := s.renew(ctx, spare)
			return conn, nil, err
		}
		if spare != nil {
			return spare.borrowed, spare, nil
		}
	}

	s.spares.makeRoom()
	conn, err := s.d.Connect(ctx, s.db)
	return conn, nil, err
}

var _ sqldb.ConnectionKeeper = (*Store)(nil)

// ReturnConnections implements sqldb.ConnectionKeeper.
func (s *Store) ReturnConnections() { s.spares.drain() }

// Rules implements join.Ruled.
func (s *Store) Rules() *join.Rules { return s.rules }

// Slots implements sqldb.SlotSharer.
func (s *Store) Slots() *sqldb.Slots { return sqldb.SlotsOf(s.db) }
