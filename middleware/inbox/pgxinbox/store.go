package pgxinbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// store is a driver.Store on a pgx pool.
type store struct {
	size int // of the pool, which allocates when it is asked
	*sqlstore.Admin

	pool   *pgxpool.Pool
	table  sqlstore.Table
	commit postgres.SyncCommit
	idle   postgres.Idle
	// alarms are not shared with other stores, because a timer cannot leave its bubble of testing/synctest.
	alarms sync.Pool
	open   openSessions
	// texts of the statements that are prepared. id is different if one of them is.
	texts [4]string
	id    string
	// prepares: connections keep prepared statements, as in the default mode of pgx.
	prepares bool
	// shortcuts: BEGIN, COMMIT and savepoints travel with other statements.
	shortcuts bool
	// hasPoolHook: the pool calls a func of the user with the context of each message.
	hasPoolHook bool
	rules       *join.Rules
	twoPhase    string // see postgres.Server
}

// Indexes of store.texts.
const (
	textBegin = iota // each session fills in these three
	textLocks
	textIdle
	textClaim
)

var _ driver.Store = (*store)(nil)

var begins = map[join.Level]string{
	sql.LevelReadCommitted:  "BEGIN ISOLATION LEVEL READ COMMITTED",
	sql.LevelRepeatableRead: "BEGIN ISOLATION LEVEL REPEATABLE READ",
	sql.LevelSerializable:   "BEGIN ISOLATION LEVEL SERIALIZABLE",
}

func newStore(pool *pgxpool.Pool, t sqlstore.Table, c Config, server postgres.Server) *store {
	config, commit := pool.Config(), server.Commit
	texts := [...]string{textClaim: commit.Claim(postgres.Parameters(), t, driver.Claim{})}
	return &store{
		size: int(config.MaxConns), Admin: newAdmin(pool, t, commit, !c.NoShortcuts), pool: pool, table: t, commit: commit,
		texts: texts, id: string(c.Isolation) + ";" + texts[textClaim], shortcuts: !c.NoShortcuts, twoPhase: server.TwoPhase,
		rules: &join.Rules{
			Database: pool, Refusals: join.RefusalsOf(pool),
			Words: &postgres.Words, Class: postgres.Class, State: sqldb.SQLState,
			Isolation: join.Isolation{Declared: levels[c.Isolation], Pool: server.Isolation},
		},
	}
}

// MaxOpen implements driver.Store.
func (s *store) MaxOpen() int { return s.size }

// PoolIsFull implements sqldb.PoolGauge.
func (s *store) PoolIsFull() bool {
	stats := s.pool.Stat()
	return stats.AcquiredConns() >= stats.MaxConns()
}

// Rules implements join.Ruled.
func (s *store) Rules() *join.Rules { return s.rules }

// Slots implements sqldb.SlotSharer.
func (s *store) Slots() *sqldb.Slots { return sqldb.SlotsOf(s.pool) }

// Begin implements driver.Store.
//
// A connection of the pool may be unusable: its server went away or became a standby, or
// somebody left it with another role or search path. Then the next one is tried, once for
// each that is idle and once more.
func (s *store) Begin(ctx context.Context, c driver.Claim, wait time.Duration) (_ driver.Session, record driver.Record, err error) {
	session, err := s.begin(ctx, s.rules.LevelFor(ctx, false), wait, func(session *session) (err error) {
		session.alarm.timer.Reset(max(wait+lockSlack, sqldb.ReplyTimeout))
		if record, err = session.begin(c, wait); err == nil && c.Key != "" && !record.New {
			record, err = session.found(c)
		}
		if !session.alarm.timer.Stop() {
			s.dropIdle()
			return sqldb.ErrUnresponsive
		}
		return err
	})
	return session, record, err
}

// lockSlack is how long the server may take to say that the wait for a lock is over.
const lockSlack = 2 * time.Second

// dropIdle closes the idle connections, which probably lead to a server that is silent.
func (s *store) dropIdle() {
	if s.pool.Stat().IdleConns() > 0 {
		s.pool.Reset()
	}
}

// BeginBatch implements driver.Store. With shortcuts, everything is one round trip.
func (s *store) BeginBatch(ctx context.Context, cs []driver.Claim, wait time.Duration) (_ driver.Session, records []driver.Record, err error) {
	level := s.rules.LevelFor(ctx, true)
	text := s.commit.StartBatch(s.table, cs[0].Consumer, wait) + "; " + postgres.ClaimAll(postgres.Literals(), s.table, cs) + "; " + postgres.Limit(postgres.Locks, wait)
	if s.shortcuts {
		text = begins[level] + "; " + text
	}
	session, err := s.begin(ctx, level, wait, func(session *session) error {
		if err := session.beginAlone(); err != nil {
			return err
		}
		results, err := session.conn.Conn().PgConn().Exec(session.own, text).ReadAll()
		if err != nil {
			return err
		}
		records = make([]driver.Record, 0, len(cs))
		for _, row := range results[len(results)-2].Rows { // of the claims
			micros, err := strconv.ParseInt(string(row[1]), 10, 64)
			if err != nil {
				return err
			}
			records = append(records, driver.Record{Claim: driver.Claim{Key: string(row[0])}, ProcessedAt: time.UnixMicro(micros)})
		}
		return nil
	})
	return session, records, err
}

// begin calls claim with a connection. claim begins a transaction on it.
func (s *store) begin(ctx context.Context, level join.Level, wait time.Duration, claim func(*session) error) (driver.Session, error) {
	session, err := s.try(ctx, level, wait, claim)
	if err == nil {
		return session, nil
	}
	for idle := s.pool.Stat().IdleConns(); idle >= 0 && ctx.Err() == nil; idle-- {
		if class := postgres.Class(err); class != driver.Down && class != driver.Config || errors.Is(err, sqldb.ErrUnresponsive) {
			break
		}
		if session, err = s.try(ctx, level, wait, claim); err == nil {
			return session, nil
		}
	}
	return nil, sqlstore.Because(ctx, postgres.ClaimError(err))
}

func (s *store) try(ctx context.Context, level join.Level, wait time.Duration, claim func(*session) error) (*session, error) {
	session := &session{store: s, ctx: ctx, own: context.WithoutCancel(ctx), level: level, lockWait: wait}
	session.handle, session.ours = handle{session: session}, handle{session: session, isOurs: true}
	session.join.Init(ctx, session, &session.mu, s.rules, level, wait)
	if err := session.connect(); err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	s.open.add(session.alarm)
	err := claim(session)
	if err == nil && s.twoPhase != "" {
		_, err = session.conn.Exec(session.own, s.twoPhase)
	}
	if err != nil {
		session.broken = true
		_ = session.end()
		return nil, err
	}
	session.active = time.Now()
	return session, nil
}
