package sqliteinbox

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// settings of a connection as the pool opens it.
type settings struct {
	file        string // "" for a database in memory
	busyTimeout int
	journalMode string
	synchronous int
	queryOnly   bool
}

func readSettings(ctx context.Context, conn *sql.Conn) (s settings, err error) {
	err = conn.QueryRowContext(ctx, `SELECT coalesce(file, ''), timeout, upper(journal_mode), synchronous, query_only
		FROM pragma_database_list d, pragma_busy_timeout, pragma_journal_mode, pragma_synchronous, pragma_query_only WHERE d.name = 'main'`).
		Scan(&s.file, &s.busyTimeout, &s.journalMode, &s.synchronous, &s.queryOnly)
	return s, err
}

// Values of PRAGMA synchronous.
const (
	syncFull  = 2
	syncExtra = 3
)

// check returns an error if the inbox cannot work with these settings.
func (s settings) check(c Config) error {
	var errs []error
	if s.busyTimeout <= 0 {
		errs = append(errs, errors.New("busy_timeout is 0, so a write fails at once while another connection writes: open the database with _pragma=busy_timeout(10000), or use sqliteinbox.DSN"))
	}
	if s.queryOnly {
		errs = append(errs, errors.New("query_only is on, but an inbox must write: remove it from the data source name"))
	}
	needed := syncFull
	switch s.journalMode {
	case "WAL", "TRUNCATE", "PERSIST":
	case "DELETE":
		needed = syncExtra
	default:
		needed = syncExtra + 1 // no value helps
	}
	if !c.AllowLossOnPowerFailure && s.synchronous < needed {
		errs = append(errs, advice.Errorf("with journal_mode %s and this value of synchronous, a power failure "+
			"can undo commits whose messages were acknowledged: open the database with "+
			"_pragma=journal_mode(WAL) and _pragma=synchronous(FULL), use sqliteinbox.DSN, or %s",
			s.journalMode, advice.AllowLoss("AllowLossOnPowerFailure")))
	}
	return errors.Join(errs...)
}

// fresh returns a connection as the pool opens it. One that was idle may have settings that only it
// was given, so all of them are taken first. Call release in the end.
func fresh(ctx context.Context, db *sql.DB) (conn *sql.Conn, release func(), err error) {
	var conns []*sql.Conn
	release = func() {
		for _, c := range conns {
			_ = c.Close()
		}
	}
	stats := db.Stats()
	n := stats.Idle + 1
	if stats.MaxOpenConnections > 0 {
		n = max(1, min(n, stats.MaxOpenConnections-stats.InUse))
	}
	for range n {
		if conn, err = db.Conn(ctx); err != nil {
			release()
			return nil, nil, err
		}
		conns = append(conns, conn)
	}
	return conn, release, nil
}
