package sim

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"modernc.org/sqlite"
)

// connector opens the database connections of one process.
type connector struct {
	db      *database
	process *process
}

func (c connector) Driver() driver.Driver { return sqliteDriver }

func (c connector) Connect(context.Context) (driver.Conn, error) {
	if !c.process.alive() {
		return nil, errRefused
	}
	s, err := c.db.newSession()
	if err != nil {
		return nil, err
	}

	open, cut := context.WithCancel(c.process.life)

	return &conn{
		socket: socket{cut: cut}, process: c.process, session: s, open: open, cut: cut,
		detach: context.AfterFunc(open, s.close), tx: context.Background(),
	}, nil
}

// socket makes Sekali apply its timeouts for PostgreSQL and MySQL. Sekali finds it by reflection.
type socket struct {
	net.Conn

	cut func()
}

func (s socket) Close() error { s.cut(); return nil }

// conn is the client's side of a database connection. It adds latency and faults.
type conn struct {
	socket net.Conn

	process *process
	session *session
	open    context.Context
	cut     context.CancelFunc
	detach  func() bool // lets the session outlive a cut

	tx        context.Context // of the open transaction
	lastWrite string          // in that transaction; it tells one COMMIT from another
}

// roundTrip sends one statement.
func (c *conn) roundTrip(ctx context.Context, s site, q query) reply {
	if !c.IsValid() {
		return reply{err: driver.ErrBadConn}
	}

	f, r := c.process.operation(s, describeArgs(q.args)+deliveryOf(ctx))
	before, after, slow := r.latency(), time.Duration(0), r.upTo(100*time.Millisecond, time.Second, time.Second, 12*time.Second)
	switch {
	case f == requestSlow:
		before += slow
	case f == responseSlow:
		after = slow
	case f == timeout && r.chance(0.5):
		before += tcpTimeout
	case f == timeout:
		after = tcpTimeout
	}

	w := c.process.world
	before += w.placeOf(arrival{w.elapsed() + before, q.text})

	c.wait(ctx, before)
	if isWrite(q.text) && c.session.db.readOnly.Load() {
		return reply{err: errReadOnly}
	}
	if isWrite(q.text) && !c.session.holdsLock() {
		c.lock(ctx, r)
	}
	switch {
	case f == crashBefore:
		c.process.kill()
	case f == requestLost:
		c.cut()
	case f == appliedLate && c.detach():
		c.cut()
		time.AfterFunc(slow, func() { c.session.run(q); c.session.close() })
	}
	if !c.IsValid() {
		return c.lost(ctx)
	}

	response := c.session.run(q)
	switch {
	case f == crashAfter:
		c.process.kill()
	case f == responseLost:
		c.cut()
	case after > 0:
		c.wait(ctx, after)
	}
	if !c.IsValid() {
		return c.lost(ctx)
	}

	return response
}

func (c *conn) lost(ctx context.Context) reply {
	c.cut()
	return reply{err: errors.Join(errCut, ctx.Err(), c.tx.Err())}
}

// wait cuts the connection if the client gives up before d has passed.
func (c *conn) wait(ctx context.Context, d time.Duration) { c.waitOrSend(ctx, d, nil) }

// waitOrSend also ends with the transaction's context. database/sql then waits for the statement on a mutex, which would
// stop the clock.
func (c *conn) waitOrSend(ctx context.Context, d time.Duration, to chan<- struct{}) (sent bool) {
	select {
	case to <- struct{}{}:
		return true
	case <-c.process.after(d):
	case <-c.open.Done():
	case <-ctx.Done():
		c.cut()
	case <-c.tx.Done():
		c.cut()
	}

	return false
}

const busyTimeout = 10 * time.Second

// lock waits for the write lock. After busyTimeout the statement runs without it, and gets SQLite's own error.
func (c *conn) lock(ctx context.Context, r *rng) {
	began := time.Now()
	if !c.IsValid() || !c.waitOrSend(ctx, busyTimeout, c.session.db.writeLock) {
		return
	}

	c.session.adoptLock()
	if time.Since(began) > 0 {
		c.wait(ctx, r.latency()) // so as not to race with the previous owner
	}
}

func isWrite(text string) bool {
	verb, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	return verb == "INSERT" || verb == "UPDATE" || verb == "DELETE"
}

// siteOf names a statement by its beginning, up to the first literal.
func siteOf(text string) site {
	name := strings.TrimSpace(text[:min(len(text), 72)])
	if end := strings.IndexAny(name, "'0123456789\n"); end >= 0 {
		name = name[:end]
	}
	if isWrite(text) && !strings.HasSuffix(text, "WHERE 1 = 0") { // such a write only takes the lock
		return site{atWrite, name}
	}

	return site{atRead, name}
}

// describeArgs keeps names and small numbers. Longer values may be generated IDs.
func describeArgs(args []driver.NamedValue) string {
	var text []byte
	for _, arg := range args[:min(len(args), 6)] {
		if s, ok := arg.Value.(string); ok && len(s) < 20 {
			text = append(append(text, s...), ' ')
		} else if n, ok := arg.Value.(int64); ok && n >= 0 && n < 1000 {
			text = append(strconv.AppendInt(text, n, 10), ' ')
		}
	}

	return string(text)
}

// hostProcess is the name that Sekali stores for the test program.
var hostProcess = fmt.Sprintf("%.150s/%d", must(os.Hostname()), os.Getpid())

// send gives each simulated process what Sekali keeps for each real one: its name, and the writers' queue of
// sqliteinbox, which is found by the name of the file.
func (c *conn) send(ctx context.Context, q query) reply {
	s := siteOf(q.text)
	if s.at == atWrite {
		c.lastWrite = s.name
	}

	for i, arg := range q.args {
		if name, _ := arg.Value.(string); strings.HasPrefix(name, hostProcess) {
			q.args[i].Value = c.process.name + name[len(hostProcess):]
		}
	}
	if strings.Contains(q.text, "pragma_database_list") {
		q.text = strings.NewReplacer(
			"coalesce(file, '')", "file || '."+c.process.name+"'",
			"pragma_busy_timeout", fmt.Sprintf("(SELECT %d AS timeout)", busyTimeout.Milliseconds()),
		).Replace(q.text)
	}

	return c.roundTrip(ctx, s, q)
}

func (c *conn) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	r := c.send(ctx, query{text: text, args: args})
	return r.result, r.err
}

func (c *conn) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	r := c.send(ctx, query{text: text, args: args, wantRows: true})
	return &r, r.err
}

// BeginTx takes no time: BEGIN travels with the first statement.
func (c *conn) BeginTx(ctx context.Context, _ driver.TxOptions) (driver.Tx, error) {
	if !c.IsValid() {
		return nil, driver.ErrBadConn
	}

	c.session.with(func() { c.session.inTx = true })
	c.tx, c.lastWrite = ctx, ""

	return c, nil
}

func (c *conn) Commit() error {
	defer c.leaveTx()

	switch q := (query{text: "COMMIT"}); {
	case !c.IsValid():
		return errCut
	case c.lastWrite == "":
		return c.session.run(q).err
	default:
		return c.roundTrip(c.tx, site{atCommit, c.lastWrite}, q).err
	}
}

// Rollback takes no time, because sql.Conn.Close waits for it on a mutex.
func (c *conn) Rollback() error {
	defer c.leaveTx()
	if !c.IsValid() {
		return errCut
	}
	c.session.rollBack()

	return nil
}

func (c *conn) leaveTx() {
	c.tx = context.Background()
}

func (c *conn) IsValid() bool {
	return c.process.alive() && c.open.Err() == nil && c.session.open.Err() == nil
}

// ResetSession makes the pool drop a connection that was cut while it was idle.
func (c *conn) ResetSession(context.Context) error {
	if !c.IsValid() {
		return driver.ErrBadConn
	}

	return nil
}

func (c *conn) Begin() (driver.Tx, error)                { return nil, errors.ErrUnsupported }
func (c *conn) Prepare(text string) (driver.Stmt, error) { return statement{c, text}, nil }
func (c *conn) Close() error                             { c.cut(); return nil }

// sqliteinbox needs sqlite.HookRegisterer. The hooks apply from the next transaction on.

func (c *conn) RegisterPreUpdateHook(sqlite.PreUpdateHookFn) {}

func (c *conn) RegisterCommitHook(fn sqlite.CommitHookFn) {
	c.session.with(func() { c.session.onCommit = fn })
}

func (c *conn) RegisterRollbackHook(fn sqlite.RollbackHookFn) {
	c.session.with(func() { c.session.onRollback = fn })
}

// statement sends its text with each execution.
type statement struct {
	conn *conn
	text string
}

func (s statement) Close() error                               { return nil }
func (s statement) NumInput() int                              { return -1 }
func (s statement) Exec([]driver.Value) (driver.Result, error) { return nil, errors.ErrUnsupported }
func (s statement) Query([]driver.Value) (driver.Rows, error)  { return nil, errors.ErrUnsupported }

func (s statement) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.conn.ExecContext(ctx, s.text, args)
}

func (s statement) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.conn.QueryContext(ctx, s.text, args)
}
