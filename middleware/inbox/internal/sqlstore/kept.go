package sqlstore

import (
	"cmp"
	"context"
	"crypto/rand"
	driversql "database/sql/driver"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// MostKept is the most that Shortcuts.Keep should be.
const MostKept = 32

const (
	mostSeen  = 512  // texts that a connection remembers without having prepared them
	idleAfter = 1000 // statements of a connection, after which an unused one may be evicted
)

// kept has the prepared statements of one connection. Only the session that has borrowed it uses them.
type kept struct {
	since time.Time // it has no older statement

	session string                  // see Shortcut.Keep
	names   map[string]string       // see Shortcut.Name
	chained map[string]preparedStmt // see Shortcuts.Chained
	stmts   map[string]*keptStmt
	seen    map[uint64]bool // by the hash of a text: false if it cannot be kept
	clock   int
}

type keptStmt struct {
	preparedStmt

	guard Guard
	used  int // kept.clock
}

type preparedStmt interface {
	driversql.Stmt
	driversql.StmtExecContext
	driversql.StmtQueryContext
}

var (
	allKept sync.Map // *kept by connection, so that the inboxes of a pool share its limit
	seed    = maphash.MakeSeed()
)

// keptOf returns nil if the connection cannot keep statements.
func keptOf(conn *sqldb.Conn) *kept {
	k := sqldb.AttachedToConn[kept](&allKept, conn)
	if k != nil && k.since.IsZero() {
		*k = kept{
			since:   time.Now(),
			names:   map[string]string{},
			chained: map[string]preparedStmt{},
			stmts:   map[string]*keptStmt{},
			seen:    map[uint64]bool{},
		}
	}
	return k
}

// NewName returns a name for PREPARE that no other client has.
func NewName() string { return "sekali_" + strings.ToLower(rand.Text()) }

// CanKeep reports whether the connection keeps prepared statements.
func (sc *Shortcut) CanKeep() bool { return sc.kept != nil }

// Name returns the name of a claim's statement on this connection, or "" if it keeps nothing. If it is new, the claim
// must prepare it: a connection whose claim fails is closed.
func (sc *Shortcut) Name(statement string) (name string, isNew bool) {
	if sc.kept == nil {
		return "", false
	}
	if name = sc.kept.names[statement]; name != "" {
		return name, false
	}
	sc.kept.names[statement] = NewName()
	return sc.kept.names[statement], true
}

// Keep lets the transaction use prepared statements, and hand its connection on.
// The claim calls it once it knows that they are there. session has the settings
// that a prepared statement would not follow.
func (sc *Shortcut) Keep(session string) error {
	k := sc.kept
	sc.plain = true
	if k == nil {
		return nil
	}
	if sc.inherited { // only plain statements have run since the settings were read
		session = k.session
	}
	if p := sc.shortcuts.pause.Load(); k.session == session && (p == nil || p.since.Before(k.since)) {
		return nil
	}
	k.session, k.since = session, time.Now()
	clear(k.seen)
	return sc.evict(sc.session.ctx, slices.Collect(maps.Keys(k.stmts))...)
}

// evict closes statements.
func (sc *Shortcut) evict(ctx context.Context, queries ...string) (err error) {
	var drops strings.Builder
	for _, query := range queries {
		s := sc.kept.stmts[query]
		delete(sc.kept.stmts, query)
		drops.WriteString(s.guard.Drop)
		err = cmp.Or(err, s.Close())
	}
	if err == nil && drops.Len() > 0 {
		_, err = sc.raw.ExecContext(ctx, drops.String(), nil)
	}
	return err
}

// reuseOf reads a statement that is about to be sent. After one that may change the session, nothing kept is used.
func (sc *Shortcut) reuseOf(query string) (r join.Reuse) {
	if sc.plain && sc.kept == nil {
		sc.plain = !sc.session.store.d.Words.Unsettles(query)
	} else if sc.plain {
		r = sc.session.store.d.Words.Reuse(query)
		sc.plain = !r.Unsettles
	}
	return r
}

// send runs a statement as a kept one, or else as a text.
func send[R any](
	ctx context.Context, sc *Shortcut, query string, args []driversql.NamedValue,
	text func(context.Context, string, []driversql.NamedValue) (R, error),
	prepared func(context.Context, preparedStmt, []driversql.NamedValue) (R, error),
) (result R, err error) {
	keep := sc.kept != nil && len(args) > 0 && len(query) <= join.LongestKept
	if sc.shortcuts.Skips {
		result, err = text(ctx, query, args)
		keep = keep && errors.Is(err, driversql.ErrSkip)
	}

	var stmt *keptStmt
	if !keep || !sc.plain {
		sc.reuseOf(query)
	} else if stmt, err = sc.statement(ctx, query); err != nil {
		return result, err
	} else {
		err = driversql.ErrSkip
	}

	switch {
	case stmt != nil && stmt.NumInput() == len(args):
		if result, err = prepared(ctx, stmt, args); err != nil && sc.shortcuts.Stale(err) {
			err = sc.outdate(err)
		}
	case !sc.shortcuts.Skips:
		result, err = text(ctx, query, args)
	}
	return result, err
}

// statement returns the kept statement of a text, or nil. It prepares a text when it comes for the second time, and
// evicts only a statement that is idle. So dynamic SQL neither fills the cache nor displaces what is in use.
func (sc *Shortcut) statement(ctx context.Context, query string) (*keptStmt, error) {
	k := sc.kept
	k.clock++
	if s := k.stmts[query]; s != nil {
		if s.used = k.clock; s.guard.Check != "" && !slices.Contains(sc.reused, s) {
			sc.reused = append(sc.reused, s)
		}
		return s, nil
	}

	r, hash := sc.reuseOf(query), maphash.String(seed, query)
	may, seen := k.seen[hash]
	if !seen && r.Keep {
		if len(k.seen) >= mostSeen {
			clear(k.seen)
		}
		k.seen[hash] = true
	}
	if !may || !r.Keep {
		return nil, nil
	}

	if room, err := sc.makeRoom(ctx); err != nil {
		sc.drop.Store(true)
		return nil, sc.outdate(err)
	} else if !room {
		return nil, nil
	}
	s, err := sc.prepare(ctx, query, r)
	if s != nil {
		k.stmts[query] = s
	} else if err == nil {
		k.seen[hash] = false
	}
	return s, err
}

func (sc *Shortcut) makeRoom(ctx context.Context) (room bool, err error) {
	k := sc.kept
	if len(k.stmts) < sc.shortcuts.Keep {
		return true, nil
	}
	for query, s := range k.stmts {
		if k.clock-s.used >= idleAfter && !slices.Contains(sc.reused, s) {
			return true, sc.evict(ctx, query)
		}
	}
	return false, nil
}

// prepare returns nil if the statement cannot be kept.
func (sc *Shortcut) prepare(ctx context.Context, query string, r join.Reuse) (*keptStmt, error) {
	stmt, err := sc.raw.PrepareContext(ctx, query)
	if err != nil {
		if sc.shortcuts.Crowded(err) {
			err = sc.outdate(err)
		}
		return nil, err
	}

	prepared, ok := stmt.(preparedStmt)
	s := &keptStmt{preparedStmt: prepared, used: sc.kept.clock}
	if ok && sc.shortcuts.Guard != nil {
		s.guard, ok, err = sc.shortcuts.Guard(ctx, sc.raw, r)
	}
	if err == nil && !ok {
		s, err = nil, stmt.Close()
	}
	if err != nil {
		sc.drop.Store(true)
		return nil, sc.outdate(err)
	}
	return s, nil
}
