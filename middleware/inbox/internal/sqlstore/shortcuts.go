package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ShortcutWait limits the lock waits of a claim that travels with BEGIN, so that a frozen server is still noticed after
// sqldb.ReplyTimeout. The rest of the wait is spent in a transaction of the driver.
const ShortcutWait = time.Second

// Shortcuts says how a backend begins and ends a transaction by text, together with other statements. See ADR 8.
type Shortcuts struct {
	// Claim is Backend.Claim for a claim with a key, but it also begins the transaction.
	Claim func(sc *Shortcut, t Table, c driver.Claim, level sql.IsolationLevel, wait time.Duration) (Inserted, error)
	// IgnoresClaimWait: Claim cannot wait less than the handler does. So a request, whose client waits, takes no shortcut.
	IgnoresClaimWait bool
	// Commit sends guards, the proof if there was none, and COMMIT. It fails unless it has committed.
	Commit func(ctx context.Context, sc *Shortcut, conn DriverConn, guards string, proved bool) error
	// CommitUnlocks: Commit also sends Shortcut.Unlock.
	CommitUnlocks bool
	// Rollback returns a text that rolls back, and then runs guards.
	Rollback func(guards string) string

	// Chained is a claim that a connection prepares before it is handed on. Defaults to "": it needs none.
	Chained string
	// Reset undoes what Commit leaves on a connection that is handed on. Defaults to "": it leaves nothing.
	Reset string

	// The next three fields are for a server that takes one statement in each request.

	// ProvesApart: Commit sends no proof. The session calls Backend.Prove first, unless all statements were plain and
	// have succeeded, see replies.
	ProvesApart bool
	// Prime is a statement of Claim that needs no message. Between early claims, a spare sends it while it waits, see
	// Shortcut.Primed. Defaults to "": there is none.
	Prime string
	// Restore undoes the settings of Claim before the pool gets the connection. Defaults to "": the other texts do that.
	Restore string

	// PreparesRepeats: a transaction of the driver prepares the statements that Sekali repeats in it, see repeated.go.
	PreparesRepeats bool

	// Keep is the number of prepared statements that a connection may keep. The rest of the fields are needed only then.
	Keep int
	// Skips: the driver returns ErrSkip for a statement that it wants prepared, and needs that for no other.
	Skips bool
	// Guard protects a statement that has just been prepared. With ok false it is not kept. Defaults to nil: the server
	// prepares a statement again when its tables change.
	Guard func(ctx context.Context, conn DriverConn, r join.Reuse) (g Guard, ok bool, err error)
	// Stale reports whether an error of a kept statement may be due to keeping it.
	Stale func(err error) bool
	// Crowded reports an error that the prepared statements of others have caused. The connection is then closed.
	Crowded func(err error) bool

	// Eager is for tests: the first run of a consumer takes a shortcut, too.
	Eager bool

	consumers sync.Map // by name: true if it takes shortcuts
	pause     atomic.Pointer[pause]
}

// Guard has two statements, each with its semicolon. Check fails if a table has changed since the guard was made. Drop
// removes it.
type Guard struct{ Check, Drop string }

// DriverConn is what a shortcut needs of a driver.
type DriverConn interface {
	driversql.Conn
	driversql.ExecerContext
	driversql.QueryerContext
	driversql.ConnPrepareContext
	driversql.NamedValueChecker
}

// IsBare reports whether a connection is that of a driver's package, without a wrapper. A wrapper may rely on seeing
// BeginTx and Commit, so it gets no shortcuts.
func IsBare(conn any, pkg string) bool {
	_, ok := conn.(DriverConn)
	return ok && sqldb.IsOfPackage(conn, pkg)
}

// admits reports whether a run takes a shortcut. Its *sql.Tx would not accept statements of the user's pool, so the
// consumer must have done without one so far, and the run must be repeatable if it asks for one after all.
func (ss *Shortcuts) admits(tx *txn.Tx, c driver.Claim) bool {
	if ss == nil || tx == nil || !tx.Repeatable || tx.Repeated || c.Key == "" {
		return false
	}
	if tx.ClaimWait != 0 && ss.IgnoresClaimWait {
		return false
	}
	if p := ss.pause.Load(); p != nil && time.Since(p.since) < p.length {
		return false
	}
	takes, known := ss.consumers.Load(c.Consumer)
	return takes == any(true) || !known && ss.Eager
}

// learn notes that a handler has done without a *sql.Tx, or needs one. The latter is final.
func (ss *Shortcuts) learn(consumer string, needsTx bool) {
	if ss == nil {
		return
	}
	if takes, known := ss.consumers.Load(consumer); !known && !needsTx {
		ss.consumers.LoadOrStore(consumer, true)
	} else if needsTx && takes != any(false) {
		ss.consumers.Store(consumer, false)
	}
}

// pause is a time without shortcuts. Afterwards, connections close the statements that they kept before.
type pause struct {
	since  time.Time
	length time.Duration
}

// suspend begins a pause. It is short after a migration, and grows if the cause stays, as a pooler does.
func (ss *Shortcuts) suspend() {
	const shortest, longest, calm = time.Second, time.Hour, time.Minute

	last, next := ss.pause.Load(), &pause{time.Now(), shortest}
	if last != nil {
		if resumed := next.since.Sub(last.since) - last.length; resumed < 0 {
			return
		} else if resumed < max(calm, last.length) {
			next.length = min(2*last.length, longest)
		}
	}
	ss.pause.CompareAndSwap(last, next)
}
