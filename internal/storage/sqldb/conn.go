package sqldb

import (
	"context"
	"crypto/tls"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// Conn is a connection whose calls return soon after its context has ended, whatever the server does.
type Conn struct {
	*sql.Conn

	// Driver is the driver's connection. It may be used until Release, by one goroutine at a time.
	Driver any

	dialect *Dialect
	db      *sql.DB
	socket  net.Conn // nil on SQLite, and with a driver that we cannot look into
	unwatch func() bool
	timer   atomic.Pointer[time.Timer] // a stopped one that calls Sever, for the next call of Within
	severed atomic.Bool
	reuse   ReuseRules

	mu       sync.Mutex
	released bool
}

// Connect takes a connection of db for as long as ctx lasts. The caller must call Release.
func (d *Dialect) Connect(ctx context.Context, db *sql.DB) (*Conn, error) {
	waits := db.Stats().WaitCount
	get := func(ctx context.Context) (*sql.Conn, error) { return take(ctx, db) }
	conn, err := Acquire(ctx, get, func() { d.dropIdle(db) })
	if err != nil {
		return nil, err
	}

	c := d.newConn(db, conn)
	c.reuse = ReuseRules{db: db, since: time.Now(), waits: waits}
	c.watch(ctx)
	return c, nil
}

func (d *Dialect) newConn(db *sql.DB, conn *sql.Conn) *Conn {
	c := &Conn{Conn: conn, dialect: d, db: db, unwatch: func() bool { return true }}
	_ = conn.Raw(func(conn any) error {
		c.Driver = conn
		c.socket = peek.Socket(conn)
		return nil
	})
	if secured, ok := c.socket.(*tls.Conn); ok { // its Close would write first
		c.socket = secured.NetConn()
	}
	return c
}

// take is db.Conn, but does not wait for a driver that ignores ctx during its handshake, as lib/pq does.
func take(ctx context.Context, db *sql.DB) (*sql.Conn, error) {
	type result struct {
		conn *sql.Conn
		err  error
	}
	taken := make(chan result)
	go func() {
		conn, err := db.Conn(ctx)
		select {
		case taken <- result{conn, err}:
		case <-ctx.Done():
			if err == nil {
				_ = conn.Close()
			}
		}
	}()

	select {
	case r := <-taken:
		return r.conn, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// limited reports whether timeouts apply. Without a socket, they rely on the driver's handling of contexts.
func (c *Conn) limited() bool { return c.socket != nil || c.dialect.networked }

func (c *Conn) watch(ctx context.Context) {
	if c.unwatch(); c.socket != nil {
		c.unwatch = context.AfterFunc(ctx, func() { time.AfterFunc(grace, c.Sever) })
	}
}

// Rebind replaces the context of Connect. It returns false if that context has ended.
func (c *Conn) Rebind(ctx context.Context) bool {
	if !c.unwatch() {
		return false
	}
	c.watch(ctx)
	return true
}

// Sever closes the socket, if it is known. If a transaction is open, a pooler then closes its connection to the
// server, too.
func (c *Conn) Sever() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.released && c.socket != nil {
		c.severed.Store(true)
		_ = c.socket.Close()
	}
}

// Within calls ask, which uses the connection. If that takes longer than limit, the error is ErrUnresponsive.
func (c *Conn) Within(limit time.Duration, ask func() error) error {
	if c.socket == nil {
		return ask()
	}

	timer := c.timer.Swap(nil)
	if timer == nil {
		timer = time.AfterFunc(limit, c.Sever)
	} else {
		timer.Reset(limit)
	}

	if err := ask(); timer.Stop() {
		c.timer.Store(timer)
		return err
	}
	c.Sever() // the timer's call may not have run yet
	return ErrUnresponsive
}

// Discard closes the connection, so that no pool uses it again. Its transaction must have ended.
func (c *Conn) Discard() {
	_ = c.Raw(func(conn any) error {
		closePgx(conn)
		return driver.ErrBadConn
	})
}

// Release returns the connection, whose transaction must have ended. If cause says that the server is unresponsive or
// read-only, it closes this connection and the idle ones, which lead to the same server.
func (c *Conn) Release(cause error) {
	leave := errors.Is(cause, ErrUnresponsive) || IsReadOnly(cause)
	if leave || c.severed.Load() {
		c.Discard()
	}
	_ = c.Close() // waits for a ROLLBACK that database/sql has begun, so the socket is still watched

	c.unwatch()
	c.mu.Lock()
	c.released = true
	c.mu.Unlock()

	if leave {
		c.dialect.dropIdle(c.db)
	}
}

// CheckDriver warns if the socket of db's connections cannot be found.
func (d *Dialect) CheckDriver(ctx context.Context, db *sql.DB, log *slog.Logger) error {
	c, err := d.Connect(ctx, db)
	if err != nil {
		return err
	}
	defer c.Release(nil)

	if c.socket == nil && d.networked {
		log.WarnContext(ctx, "the database driver or its wrapper hides its socket, so a frozen server can block "+
			"this process beyond all timeouts: use pgx, which obeys contexts, or set the driver's read timeout",
			"driver", fmt.Sprintf("%T", db.Driver()))
	}
	return nil
}

// dropIdle closes the idle connections of db. One by one, each would cost a timeout.
func (d *Dialect) dropIdle(db *sql.DB) {
	resetPgxPool(db)

	ctx, cancel := context.WithTimeout(context.Background(), grace) // pgx pings first
	defer cancel()
	var all sync.WaitGroup
	for range db.Stats().Idle {
		all.Go(func() {
			conn, err := take(ctx, db)
			if err != nil {
				return
			}
			if c := d.newConn(db, conn); c.limited() {
				c.Discard()
			}
			_ = conn.Close()
		})
	}
	all.Wait()
}
