//go:build !race

package costs

import (
	"context"
	"database/sql"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	postgres = "postgres"
	mysql    = "mysql"
)

// counts are the cost of a piece of work.
type counts struct{ trips, reads int }

// meter is a database that counts the work of one pool.
type meter struct {
	*testing.T

	driver string
	source string // of pool
	proxy  *faultproxy.Proxy
	trips  tripCounter // of pool
	pool   *sql.DB     // it keeps every connection, so its size is the most that were needed at once
	admin  *sql.DB     // not counted
}

// address finds host and port in a URL or a data source name.
var address = regexp.MustCompile(`[@(]([^@()/]+:[0-9]+)`)

func newMeter(t *testing.T, driver string) *meter {
	m := &meter{T: t, driver: driver}

	var source string
	if driver == postgres {
		source = testkit.NewPostgresDatabase(t)
		m.admin = testkit.Pool(t, driver, source+"&track_counts=off") // so autovacuum ignores its rows, too
	} else {
		source = testkit.NewMariaDBDatabase(t)
		m.admin = testkit.Pool(t, driver, source)
	}

	server := address.FindStringSubmatch(source)[1]
	m.proxy = faultproxy.New(t, server)
	m.source = strings.Replace(source, server, m.proxy.Addr(), 1)
	m.pool = m.trips.pool(t, driver, m.source)
	m.pool.SetMaxIdleConns(keepAll)

	return m
}

const keepAll = 1000

func (m *meter) must(err error)            { m.Helper(); testkit.Must(m, err) }
func (m *meter) exec(statements ...string) { m.Helper(); testkit.Exec(m, m.admin, statements...) }
func (m *meter) count(query string) int    { m.Helper(); return testkit.Count(m, m.admin, query) }

func (m *meter) connections() int { return m.pool.Stats().OpenConnections }

// tripsOf returns the pool's round trips during work. It leaves heartbeats out, but not the polls of a running service.
func (m *meter) tripsOf(work func()) int {
	before := m.trips.work.Load()
	work()

	return int(m.trips.work.Load() - before)
}

// measure is tripsOf with the reads of the whole database.
func (m *meter) measure(work func()) counts {
	readsBefore := m.reads()
	trips := m.tripsOf(work)

	return counts{trips: trips, reads: m.reads() - readsBefore}
}

// reads returns the total so far. Each connection has its own counters, so it borrows all of them.
func (m *meter) reads() (total int) {
	m.pool.SetMaxOpenConns(max(1, m.connections()))
	defer m.pool.SetMaxIdleConns(keepAll)
	defer m.pool.SetMaxOpenConns(0)

	ctx, cancel := context.WithTimeout(m.Context(), testkit.Patience)
	defer cancel()
	for range m.pool.Stats().MaxOpenConnections {
		conn, err := m.pool.Conn(ctx)
		m.must(err)
		defer conn.Close()

		if m.driver == mysql {
			total += m.rowsRead(conn)
			continue
		}
		_, err = conn.ExecContext(ctx, "SELECT pg_stat_force_next_flush()")
		m.must(err)
	}
	if m.driver == mysql {
		return total
	}

	return m.count(`SELECT coalesce(sum(heap_blks_read + heap_blks_hit + coalesce(idx_blks_read + idx_blks_hit, 0)), 0)
		FROM pg_statio_user_tables`)
}

func (m *meter) rowsRead(conn *sql.Conn) (total int) {
	rows, err := conn.QueryContext(m.Context(), "SHOW SESSION STATUS LIKE 'Handler_read%'")
	m.must(err)
	defer rows.Close()

	for rows.Next() {
		var n int
		m.must(rows.Scan(new(string), &n))
		total += n
	}
	m.must(rows.Err())

	return total
}
