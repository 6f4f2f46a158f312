package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"modernc.org/sqlite"
)

var (
	errRefused  = &net.OpError{Op: "dial", Net: "sim", Err: errors.New("connection refused")}
	errCut      = fmt.Errorf("the connection was cut: %w", io.ErrUnexpectedEOF)
	errReadOnly = errors.New("attempt to write a readonly database")
)

// database makes a server of a SQLite file.
type database struct {
	*storage

	world     *world
	writeLock chan struct{} // mirrors SQLite's lock, so that writers wait in order and do not poll
	readOnly  atomic.Bool

	mu        sync.Mutex
	up        context.Context // ends with the next outage
	down      context.CancelFunc
	downUntil time.Time
}

func newDatabase(w *world, name string, s *storage) *database {
	s.restore(s.initial)
	// The migration has named the database with SQLite's own random numbers.
	s.direct("UPDATE sekali_outbox_relay SET holder = ? WHERE id = 0", fmt.Sprintf("%016X", seeded(w.seed, name).next()))

	db := &database{storage: s, world: w, writeLock: make(chan struct{}, 1)}
	db.up, db.down = context.WithCancel(w.ctx)

	return db
}

// outage closes all sessions, and refuses new ones for d.
func (db *database) outage(d time.Duration) {
	db.mu.Lock()
	defer db.mu.Unlock()

	db.down()
	db.up, db.down = context.WithCancel(db.world.ctx)
	db.downUntil = time.Now().Add(d)
}

// restartFrom stops the server, and starts it again with the data of a backup.
func (db *database) restartFrom(backup snapshot) {
	db.outage(time.Second)
	time.Sleep(time.Second / 2) // transactions roll back
	db.restore(backup)
}

func (db *database) newSession() (*session, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if time.Now().Before(db.downUntil) {
		return nil, errRefused
	}

	s := &session{db: db}
	s.open, s.close = context.WithCancel(db.up)
	context.AfterFunc(s.open, s.rollBack)

	return s, nil
}

// session is the server's side of a connection. It has a real connection only during a transaction.
type session struct {
	db    *database
	open  context.Context
	close context.CancelFunc

	mu         sync.Mutex // never held while time passes
	inTx       bool
	tx         *sqliteConn // nil until the transaction's first statement
	locked     bool        // it holds db.writeLock
	onCommit   sqlite.CommitHookFn
	onRollback sqlite.RollbackHookFn
}

func (s *session) with(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

// adoptLock makes the session responsible for db.writeLock, which the caller has taken.
func (s *session) adoptLock() {
	s.with(func() { s.locked = true })
	if s.open.Err() != nil {
		s.rollBack()
	}
}

func (s *session) holdsLock() (locked bool) {
	s.with(func() { locked = s.locked })
	return locked
}

func (s *session) run(q query) reply {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case s.open.Err() != nil:
		return reply{err: errCut}
	case q.text == "COMMIT":
		return reply{err: s.end(true)}
	case readsCatalog(q.text):
		return s.db.readCatalog(q)
	case !s.inTx:
		defer s.end(true)
		return s.db.run(q)
	case s.tx == nil:
		s.tx = s.db.acquire()
		check(s.tx.run(query{text: "BEGIN"}).err)
		s.tx.RegisterCommitHook(s.onCommit)
		s.tx.RegisterRollbackHook(s.onRollback)
	}

	return s.tx.run(q)
}

func (s *session) rollBack() { s.with(func() { s.end(false) }) }

// end ends the transaction, if there is one, and releases the write lock. The caller holds s.mu.
func (s *session) end(commit bool) (err error) {
	if s.tx != nil {
		if commit {
			err = s.tx.run(query{text: "COMMIT"}).err
		}
		s.tx.RegisterCommitHook(nil)
		s.tx.RegisterRollbackHook(nil) // a client that was cut off cannot learn of the rollback
		if !commit || err != nil {
			s.tx.run(query{text: "ROLLBACK"})
		}
		s.db.release(s.tx)
	}
	if s.locked {
		<-s.db.writeLock
	}
	s.inTx, s.tx, s.locked = false, nil, false

	return err
}
