package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// maxConnections of a pool. The command needs few, and leaves the others to the services.
const maxConnections = 8

// Open connects. The file of an SQLite database must exist, unless create is true.
func (s Source) Open(ctx context.Context, create bool) (*sql.DB, error) {
	if !create {
		if err := s.exists(); err != nil {
			return nil, &ExplainedError{text: advice.Textf("%s: %s",
				s.String(), cmp.Or(network(err), err.Error())), err: err}
		}
	}
	db, err := s.pool(ctx)
	if err != nil {
		return nil, explain(s.String(), err, server)
	}
	db.SetMaxOpenConns(maxConnections)
	db.SetMaxIdleConns(maxConnections)

	readable, err := s.firstRequest(ctx, db)
	if err != nil {
		_ = db.Close()
		return nil, explain(s.String(), err, server)
	}
	if !readable {
		_ = db.Close()
		s.Brief = false
		return s.Open(ctx, create)
	}

	return db, nil
}

// firstRequest is a ping that also reports whether db can read binary columns. As text, pgx knows only their hex format.
func (s Source) firstRequest(ctx context.Context, db *sql.DB) (readable bool, err error) {
	if !s.Brief || s.Kind != Postgres {
		return true, db.PingContext(ctx)
	}

	result, err := db.ExecContext(ctx, "SELECT WHERE current_setting('bytea_output') = 'hex'")
	if err != nil {
		return false, err
	}
	rows, err := result.RowsAffected()

	return rows == 1, err
}

func (s Source) pool(ctx context.Context) (*sql.DB, error) {
	timeout := 10 * time.Second // or as long as ctx allows; TCP would wait for minutes
	if end, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(end), time.Second)
	}
	switch s.Kind {
	case Postgres:
		c, err := pgx.ParseConfig(s.dsn)
		if err != nil {
			return nil, err
		}
		s.findPrimary(&c.Config, timeout)
		c.Tracer = refusals{}
		delete(c.RuntimeParams, "binary_parameters") // lib/pq needs it behind a pooler, but pgx would pass it to the server
		if c.RuntimeParams["application_name"] == "" {
			c.RuntimeParams["application_name"] = "sekali"
		}
		if c.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement && c.DescriptionCacheCapacity > 0 {
			c.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe // named statements fail behind PgBouncer
			if s.Brief {
				c.DefaultQueryExecMode = pgx.QueryExecModeExec
			}
		}
		return stdlib.OpenDB(*c), nil
	case MySQL:
		c, err := mysql.ParseDSN(s.dsn)
		if err != nil {
			return nil, err
		}
		c.Timeout = cmp.Or(c.Timeout, timeout)
		c.Logger = &mysql.NopLogger{}
		connector, err := mysql.NewConnector(c)
		if err != nil {
			return nil, err
		}
		return sql.OpenDB(connector), nil
	default:
		dsn := s.dsn
		if dsn == "" {
			dsn = sqliteinbox.DSN(s.Address)
		}
		return sql.Open("sqlite", dsn)
	}
}

// Options of an inbox. The zero value works.
type Options struct {
	// Table of the claims. Defaults to processed_messages.
	Table string
	// Strict refuses a server that can lose commits in a crash, and a user that may only read.
	// Services need both, but the command must work without. Defaults to false.
	Strict bool
	// AllowLoss accepts such a server despite Strict. Defaults to false.
	AllowLoss bool
	// Logger for operators.
	Logger *slog.Logger
}

// Inbox opens the inbox in db.
func (s Source) Inbox(ctx context.Context, db *sql.DB, o Options) (b *inbox.Inbox, err error) {
	c := inbox.Config{Service: "sekali", Logger: o.Logger, AllowReadOnly: !o.Strict}
	allowLoss := o.AllowLoss || !o.Strict
	switch s.Kind {
	case Postgres:
		b, err = pginbox.Open(ctx, db, pginbox.Config{Config: c, Table: o.Table, AllowLossOnCrash: allowLoss})
	case MySQL:
		b, err = mysqlinbox.Open(ctx, db, mysqlinbox.Config{Config: c, Table: o.Table, AllowLossOnCrash: allowLoss})
	default:
		b, err = sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: c, Table: o.Table, AllowLossOnPowerFailure: allowLoss})
	}
	err = s.Explain(err)
	if _, ok := errors.AsType[*ExplainedError](err); err != nil && !ok {
		err = fmt.Errorf("%s: %w", s, err)
	}
	return b, err
}
