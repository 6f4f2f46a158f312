//go:build !race

package costs

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	mysqldriver "github.com/go-sql-driver/mysql"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// tripCounter counts the round trips of a pool. An inbox writes its heartbeats through the same pool, whenever their
// timers fire. On the wire, they cannot be told from other statements, so the counter sits in the client, where it sees
// which goroutine writes.
type tripCounter struct{ work, heartbeats atomic.Int64 }

// pool opens a pool whose round trips are counted, until the end of the test.
func (c *tripCounter) pool(t *testing.T, driverName, source string) *sql.DB {
	connector, err := c.connector(driverName, source)
	testkit.Must(t, err)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })

	return db
}

func (c *tripCounter) connector(driverName, source string) (driver.Connector, error) {
	if driverName == postgres {
		connector, err := pq.NewConnector(source)
		if err != nil {
			return nil, err
		}
		connector.Dialer(c)
		return connector, nil
	}

	config, err := mysqldriver.ParseDSN(source)
	if err != nil {
		return nil, err
	}
	config.DialFunc = c.DialContext

	return mysqldriver.NewConnector(config)
}

// DialContext implements pq.DialerContext.
func (c *tripCounter) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}

	return &countedConn{Conn: conn, counter: c}, nil
}

// Dial implements pq.Dialer.
func (c *tripCounter) Dial(network, address string) (net.Conn, error) {
	return c.DialContext(context.Background(), network, address)
}

// DialTimeout implements pq.Dialer.
func (c *tripCounter) DialTimeout(network, address string, _ time.Duration) (net.Conn, error) {
	return c.Dial(network, address)
}

// countedConn counts a round trip when the client speaks after the server.
type countedConn struct {
	net.Conn

	counter *tripCounter
	asked   atomic.Bool // the client spoke last
}

// Read implements net.Conn.
func (c *countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.asked.Store(false)

	return n, err
}

// Write implements net.Conn.
func (c *countedConn) Write(p []byte) (int, error) {
	if c.asked.Swap(true) {
		return c.Conn.Write(p)
	}

	if inTimedHeartbeat() {
		c.counter.heartbeats.Add(1)
	} else {
		c.counter.work.Add(1)
	}

	return c.Conn.Write(p)
}

// inTimedHeartbeat reports whether a timer of the heartbeats has started this goroutine. The heartbeats of a start and a
// stop belong to their work.
func inTimedHeartbeat() bool {
	callers := make([]uintptr, 256)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])

	var outermost string
	for frame, more := frames.Next(); more; frame, more = frames.Next() { // the last frame is runtime.goexit
		outermost = frame.Function
	}

	return strings.HasSuffix(outermost, "inbox.(*Inbox).report") || strings.HasSuffix(outermost, "history.(*Recorder).Flush")
}

func TestHeartbeatsAreCountedApart(t *testing.T) {
	t.Parallel()
	table := newLetterTable(t, postgres)
	work := table.trips.work.Load()
	heartbeats := table.trips.heartbeats.Load()

	testkit.Until(t, "both parts of a heartbeat are written", func() bool {
		return table.count("SELECT count(*) FROM sekali_processes, sekali_instances") > 0
	})
	if n := table.trips.work.Load() - work; n != 0 || table.trips.heartbeats.Load() == heartbeats {
		t.Errorf("%d round trips of the heartbeat were counted as work", n)
	}
}
