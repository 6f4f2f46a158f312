package sim

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// sqliteDriver runs on the bubble's clock. Sekali reads the database's time only with unixepoch('subsec').
var sqliteDriver = func() *sqlite.Driver {
	d := new(sqlite.Driver)
	d.MustRegisterScalarFunction("unixepoch", 1, func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) {
		return float64(time.Now().UnixMilli()) / 1000, nil
	})

	return d
}()

// storage is a SQLite file. No simulated time passes in it. All seeds reuse its connections, prepared statements and
// catalog, because parsing SQL would otherwise take much of their time.
type storage struct {
	dsn     string
	initial snapshot

	mu      sync.Mutex
	idle    []*sqliteConn
	catalog map[string]reply // the schema never changes
}

// newStorage creates Sekali's tables and the service's own. It must be called outside a bubble.
func newStorage(path, schema string) *storage {
	s := &storage{dsn: "file:" + path + "?_pragma=journal_mode(WAL)&_pragma=synchronous(OFF)", catalog: map[string]reply{}}
	if runtime.GOOS != "windows" {
		s.dsn += "&vfs=unix-excl" // locks without system calls
	}

	pool := must(sql.Open("sqlite", s.dsn+"&_pragma=busy_timeout(10000)"))
	defer pool.Close()
	db := sqliteinbox.Database(pool, sqliteinbox.Config{AllowLossOnPowerFailure: true})
	config := service.Config{Name: "migration", Migrate: true, KeepSent: service.Day, Logger: slog.New(slog.DiscardHandler)}
	check(must(service.Open(context.Background(), db, service.InProcess, config)).Close())
	check(sqlqueue.Migrate(context.Background(), pool))
	must(pool.Exec(schema))
	s.initial = s.backup()

	return s
}

func (s *storage) close() {
	for _, c := range s.idle {
		c.closeStatements()
		c.Close()
	}
}

func (s *storage) acquire() *sqliteConn {
	s.mu.Lock()
	defer s.mu.Unlock()

	if last := len(s.idle) - 1; last >= 0 {
		c := s.idle[last]
		s.idle = s.idle[:last]
		return c
	}

	return &sqliteConn{hookedConn: must(sqliteDriver.Open(s.dsn)).(hookedConn), prepared: map[string]driver.Stmt{}}
}

func (s *storage) release(c *sqliteConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, c)
}

// run runs a statement outside any transaction.
func (s *storage) run(q query) reply {
	c := s.acquire()
	defer s.release(c)

	return c.run(q)
}

// direct runs a statement of the simulation itself, and returns its rows.
func (s *storage) direct(text string, values ...driver.Value) [][]driver.Value {
	args := make([]driver.NamedValue, len(values))
	for i, v := range values {
		args[i] = driver.NamedValue{Ordinal: i + 1, Value: v}
	}
	r := s.run(query{text: text, args: args, wantRows: true})

	return must(r.values, r.err)
}

func readsCatalog(text string) bool {
	return strings.Contains(text, "pragma_") || strings.Contains(text, "sqlite_master") || strings.HasSuffix(text, "version()")
}

func (s *storage) readCatalog(q query) reply {
	key := fmt.Sprint(q.text, q.args)
	s.mu.Lock()
	r, known := s.catalog[key]
	s.mu.Unlock()

	if !known {
		r = s.run(q)
		s.mu.Lock()
		s.catalog[key] = r
		s.mu.Unlock()
	}

	return r
}

// snapshot has the rows of all tables. sqlite_sequence comes last, because inserts into other tables change it.
type snapshot []tableRows

type tableRows struct {
	table string
	rows  [][]driver.Value
}

func (s *storage) backup() (all snapshot) {
	for _, row := range s.direct("SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY name = 'sqlite_sequence'") {
		table := row[0].(string)
		// pragma_table_info leaves out generated columns.
		columns := s.direct(`SELECT group_concat('"' || name || '"') FROM pragma_table_info(?)`, table)[0][0].(string)
		all = append(all, tableRows{table, s.direct("SELECT " + columns + " FROM " + table)})
	}

	return all
}

// restore requires that no transaction is open.
func (s *storage) restore(all snapshot) {
	for _, t := range all {
		s.direct("DELETE FROM " + t.table)
		for _, row := range t.rows {
			for i, v := range row {
				if blob, ok := v.([]byte); ok && blob == nil { // the driver reads an empty blob as nil, and writes NULL
					row[i] = []byte{}
				}
			}
			s.direct("INSERT INTO "+t.table+" VALUES (?"+strings.Repeat(", ?", len(row)-1)+")", row...)
		}
	}
}

type query struct {
	text     string
	args     []driver.NamedValue
	wantRows bool
}

// reply is the complete response to a query, so a connection can be cut at any time. It implements driver.Rows.
type reply struct {
	columns []string
	values  [][]driver.Value
	result  driver.Result
	err     error
}

func (r *reply) Columns() []string { return r.columns }
func (r *reply) Close() error      { return nil }

func (r *reply) Next(into []driver.Value) error {
	if len(r.values) == 0 {
		return io.EOF
	}
	copy(into, r.values[0])
	r.values = r.values[1:]

	return nil
}

type hookedConn interface {
	driver.Conn
	sqlite.HookRegisterer
}

// sqliteConn is a real connection with a cache of prepared statements.
type sqliteConn struct {
	hookedConn

	prepared map[string]driver.Stmt
}

// maxPrepared limits the cache: some statements contain IDs.
const maxPrepared = 2000

func (c *sqliteConn) run(q query) (r reply) {
	stmt := c.prepared[q.text]
	if stmt == nil {
		if len(c.prepared) == maxPrepared {
			c.closeStatements()
		}
		if stmt, r.err = c.Prepare(q.text); r.err != nil {
			return r
		}
		c.prepared[q.text] = stmt
	}
	if !q.wantRows {
		r.result, r.err = stmt.(driver.StmtExecContext).ExecContext(context.Background(), q.args)
		return r
	}

	rows, err := stmt.(driver.StmtQueryContext).QueryContext(context.Background(), q.args)
	if err != nil {
		return reply{err: err}
	}
	defer rows.Close()

	r.columns = rows.Columns()
	for {
		row := make([]driver.Value, len(r.columns))
		if err := rows.Next(row); errors.Is(err, io.EOF) {
			return r
		} else if err != nil {
			return reply{err: err}
		}
		r.values = append(r.values, row)
	}
}

func (c *sqliteConn) closeStatements() {
	for _, stmt := range c.prepared {
		stmt.Close()
	}
	clear(c.prepared)
}
