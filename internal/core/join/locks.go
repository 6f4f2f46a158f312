package join

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A repository releases a session lock after its commit, which is before the real one. So the lock must last until the
// run ends. PostgreSQL's become locks of the transaction. MySQL has none of those, so its session releases them.

// lockUse is what a statement does with session locks.
type lockUse uint8

const (
	takesLock lockUse = 1 << iota
	releasesLock
)

type lockFunction struct {
	use lockUse
	// instead replaces the name and its parenthesis. That of a release returns what the release would.
	instead string
}

var lockFunctions = map[*sqldb.Dialect]map[string]lockFunction{
	sqldb.Postgres: {
		"pg_advisory_lock":            {takesLock, "pg_advisory_xact_lock("},
		"pg_advisory_lock_shared":     {takesLock, "pg_advisory_xact_lock_shared("},
		"pg_try_advisory_lock":        {takesLock, "pg_try_advisory_xact_lock("},
		"pg_try_advisory_lock_shared": {takesLock, "pg_try_advisory_xact_lock_shared("},
		"pg_advisory_unlock":          {releasesLock, "pg_try_advisory_xact_lock("},
		"pg_advisory_unlock_shared":   {releasesLock, "pg_try_advisory_xact_lock_shared("},
		"pg_advisory_unlock_all":      {releasesLock, "pg_sleep(0"},
	},
	sqldb.MySQL: {
		"get_lock":          {takesLock, "GET_LOCK("},
		"release_lock":      {releasesLock, "CONNECTION_ID() = IS_USED_LOCK("},
		"release_all_locks": {releasesLock, "(1"},
	},
}

// Rewrite returns the text in which a repository's statement is sent or prepared.
func (r *Rules) Rewrite(query string) string {
	functions, ts := lockFunctions[r.Words.Dialect], r.Words.tokens(query)
	var out strings.Builder
	copied := 0
	for i := 0; i < len(ts); i++ {
		f, found := functions[ts[i].text]
		if !found || !ts[i].isName() || !ts.is(i+1, "(") {
			continue
		}
		out.WriteString(query[copied:ts[i].at] + f.instead)
		copied = ts[i+1].at + 1

		end := ts.closing(i + 1)
		isColumn := ts.is(i-1, "select") && end < len(ts) && (end+1 == len(ts) || ts.is(end+1, ";") || ts.is(end+1, "from"))
		if isColumn && r.Words.Dialect == sqldb.Postgres { // it keeps its name
			out.WriteString(query[copied:ts[end].at+1] + " AS " + ts[i].text)
			copied, i = ts[end].at+1, end
		}
	}
	return out.String() + query[copied:]
}

// sessionLocks are those that the repositories of a run believe to hold.
type sessionLocks struct {
	holder

	held  int
	taken []*Nested // the transactions in which one was taken
	lost  error     // a rollback has released one
}

var errLockLost = errors.New("a Rollback released the session lock that was taken in its transaction: " +
	"take the lock before Begin")

// awaitLocks keeps goroutines apart that take session locks. The server would grant each lock to all of them.
func (j *Join) awaitLocks(ctx context.Context, t *Nested, s *statement) error {
	l := &j.locks
	if s.locks&releasesLock != 0 && l.held > 0 {
		l.held--
		if l.held == 0 || s.tokens.has("pg_advisory_unlock_all") || s.tokens.has("release_all_locks") {
			close(l.done)
			*l = sessionLocks{}
		}
		return nil
	}
	if s.locks&takesLock == 0 || l.lost != nil {
		return l.lost
	}

	for l.held > 0 && l.goroutine != txn.GoroutineID() {
		if err := j.awaitHolder(ctx, l.done, t, s); err != nil {
			return err
		}
	}

	if l.held == 0 {
		l.holder = newHolder()
	}
	if t != nil && j.postgres() {
		l.taken = append(l.taken, t)
	}
	l.held++
	j.mustUnlock.Store(true)
	return nil
}

// undone notes the rollback of a transaction.
func (l *sessionLocks) undone(t *Nested) {
	if slices.Contains(l.taken, t) {
		l.lost = errLockLost
	}
}

// Unlock returns the statement that releases the run's session locks after its end, or "".
func (j *Join) Unlock() string {
	if j.mustUnlock.Load() && j.rules.Words.Dialect == sqldb.MySQL {
		return "DO RELEASE_ALL_LOCKS()"
	}
	return ""
}
