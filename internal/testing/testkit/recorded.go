package testkit

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// Recorded is a pool that keeps its queries, so that a test can ask how much they read.
type Recorded struct {
	// DB is for the code under test.
	DB *sql.DB

	driver, dsn string
	direct      *sql.DB

	mu       sync.Mutex
	queries  []recordedQuery
	executed []string // the statements without rows
	timeouts []time.Duration
}

type recordedQuery struct {
	text string
	args []any
}

// Record opens a pool that is closed at the end of the test.
func Record(t testing.TB, driverName, dsn string) *Recorded {
	t.Helper()
	direct, err := sql.Open(driverName, dsn)
	if err != nil {
		t.Fatal(err)
	}

	r := &Recorded{driver: driverName, dsn: dsn, direct: direct}
	r.DB = sql.OpenDB(recordingConnector{r})
	t.Cleanup(func() { _, _ = r.DB.Close(), direct.Close() })

	return r
}

// take returns the queries since its last call.
func (r *Recorded) take() (queries []recordedQuery) {
	r.mu.Lock()
	defer r.mu.Unlock()
	queries, r.queries = r.queries, nil

	return queries
}

// selects runs fn, and returns the queries with which it read.
func (r *Recorded) selects(fn func()) (queries []recordedQuery) {
	r.take()
	fn()
	for _, q := range r.take() {
		if strings.HasPrefix(q.text, "SELECT") || strings.HasPrefix(q.text, "WITH") {
			queries = append(queries, q)
		}
	}

	return queries
}

// Count returns how many statements with a text were sent since its last call.
func (r *Recorded) Count(text string) (n int) {
	r.mu.Lock()
	statements := r.executed
	r.executed = nil
	r.mu.Unlock()

	for _, q := range r.take() {
		statements = append(statements, q.text)
	}
	for _, statement := range statements {
		if strings.Contains(statement, text) {
			n++
		}
	}

	return n
}

// Timeouts returns the time limit of each transaction that began since its last call, in whole minutes.
func (r *Recorded) Timeouts() (timeouts []time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	timeouts, r.timeouts = r.timeouts, nil

	return timeouts
}

type recordingConnector struct{ pool *Recorded }

// Driver implements driver.Connector.
func (c recordingConnector) Driver() driver.Driver { return c.pool.direct.Driver() }

// Connect implements driver.Connector.
func (c recordingConnector) Connect(context.Context) (driver.Conn, error) {
	raw, err := c.Driver().Open(c.pool.dsn)
	if err != nil {
		return nil, err
	}

	conn, ok := raw.(contextConn)
	if !ok {
		_ = raw.Close()
		return nil, fmt.Errorf("record queries: %T takes no contexts", raw)
	}

	return &recordingConn{conn, c.pool}, nil
}

type contextConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
}

type recordingConn struct {
	contextConn

	pool *Recorded
}

// BeginTx implements driver.ConnBeginTx.
func (c *recordingConn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	var timeout time.Duration
	if end, ok := ctx.Deadline(); ok {
		timeout = time.Until(end).Round(time.Minute)
	}

	c.pool.mu.Lock()
	c.pool.timeouts = append(c.pool.timeouts, timeout)
	c.pool.mu.Unlock()

	return c.contextConn.BeginTx(ctx, o)
}

// ExecContext implements driver.ExecerContext.
func (c *recordingConn) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	c.pool.mu.Lock()
	c.pool.executed = append(c.pool.executed, text)
	c.pool.mu.Unlock()

	return c.contextConn.ExecContext(ctx, text, args)
}

// QueryContext implements driver.QueryerContext.
func (c *recordingConn) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	q := recordedQuery{text: text}
	for _, arg := range args {
		q.args = append(q.args, arg.Value)
	}

	c.pool.mu.Lock()
	c.pool.queries = append(c.pool.queries, q)
	c.pool.mu.Unlock()

	return c.contextConn.QueryContext(ctx, text, args)
}
