package pgxinbox

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// alarm interrupts a session: its wait for a connection, and then its calls on the socket. One that has not rung is
// used again, because a timer and a context for each message would be a quarter of all allocations.
type alarm struct {
	rung  context.Context
	ring  func()
	timer *time.Timer // calls ring

	mu     sync.Mutex
	socket net.Conn
}

func (s *store) takeAlarm() *alarm {
	if a, ok := s.alarms.Get().(*alarm); ok {
		return a
	}

	rung, cancel := context.WithCancel(context.Background())
	a := &alarm{rung: rung}
	a.ring = func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		if cancel(); a.socket != nil {
			_ = a.socket.Close() // every call returns, and pgx cancels its statement on the server
		}
	}
	a.timer = time.AfterFunc(time.Hour, a.ring)
	a.timer.Stop()
	return a
}

// guard sets the socket to close, and reports whether that was in time.
func (a *alarm) guard(socket net.Conn) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.rung.Err() != nil {
		return false
	}
	a.socket = socket
	return true
}

// recycle must only be called if nothing can ring the alarm any more.
func (s *store) recycle(a *alarm) {
	if a.guard(nil) {
		s.alarms.Put(a)
	}
}

// acquiring is the context of a session until its alarm rings.
type acquiring struct {
	context.Context

	alarm *alarm
	end   time.Time // also limits the ping of an idle connection
}

func (a *acquiring) Deadline() (time.Time, bool) { return a.end, true }
func (a *acquiring) Done() <-chan struct{}       { return a.alarm.rung.Done() }
func (a *acquiring) Err() error                  { return a.alarm.rung.Err() }

// connect takes a connection, whose socket is closed when the session's context ends.
func (s *session) connect() (err error) {
	if err := s.ctx.Err(); err != nil {
		return err
	}

	s.alarm = s.store.takeAlarm()
	s.unbind = context.AfterFunc(s.ctx, s.alarm.ring)
	s.acquiring = acquiring{s.ctx, s.alarm, time.Now().Add(sqldb.ReplyTimeout)}
	s.alarm.timer.Reset(sqldb.ReplyTimeout)
	s.conn, err = s.store.pool.Acquire(&s.acquiring)
	inTime := s.alarm.timer.Stop()
	if err == nil && inTime && s.alarm.guard(socketOf(s.conn)) {
		return nil
	}

	s.unbind()
	if errors.Is(err, context.Canceled) {
		if !inTime {
			s.store.dropIdle()
		}
		s.conn, err = sqldb.Acquire(s.ctx, s.store.pool.Acquire, s.store.dropIdle)
	}
	if err != nil {
		return err
	}

	s.alarm = s.store.takeAlarm()
	s.alarm.guard(socketOf(s.conn))
	s.unbind = context.AfterFunc(s.ctx, s.alarm.ring)
	return nil
}

func socketOf(conn *pgxpool.Conn) net.Conn { return conn.Conn().PgConn().Conn() }
