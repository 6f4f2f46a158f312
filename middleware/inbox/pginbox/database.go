package pginbox

import (
	"context"
	"database/sql"
	"regexp"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// The drivers read an address only when they connect. If it is malformed, they take a part of its password for a host
// or a keyword, and show that part in their errors. So Connect checks the syntax first.
const (
	loginSyntax   = `([\w.~!$&'()*+,;=:-]|%[[:xdigit:]]{2})*@`
	hostSyntax    = `(\[[^\]@]*\]|[^\s@/?#:,]*)(:\d*)?`
	querySyntax   = `\?([\w.]+=[^&]*&?)*`
	keywordSyntax = `[\w.]+\s*=\s*('(\\.|[^'\\])*'|[^'\s](\\.|\S)*)?`
)

var (
	isURL = regexp.MustCompile(`^postgres(ql)?://(` + loginSyntax + `)?` + hostSyntax + `(,` + hostSyntax + `)*` +
		`(/[^@?#]*)?(` + querySyntax + `)?$`)
	isKeywordList = regexp.MustCompile(`^(\s*` + keywordSyntax + `)+\s*$`)
)

// Connect describes the store for service.Open or middleware.Attach. The service opens a pool, sizes it for its
// handlers, and closes it in App.Close. So the result serves one call, which also returns any error of the arguments.
//
// driverName is "postgres" for github.com/lib/pq, or "pgx" for github.com/jackc/pgx/v5/stdlib. Import that driver. url can also
// be a list of keywords, such as "host=db dbname=shop".
func Connect(driverName, url string, c Config) inbox.Database {
	const (
		op      = "pginbox.Connect"
		form    = "postgres://user:password@host:5432/database, with the password in percent-encoding" // #nosec G101 -- a pattern
		imports = `_ "github.com/lib/pq" for "postgres", or _ "github.com/jackc/pgx/v5/stdlib" for "pgx"`
	)
	db, err := sqlstore.OpenPool(driverName, url, form, imports)
	if err != nil {
		return inbox.Database{Err: driver.ConfigErrorf(op, "%w", err)}
	}
	if !isURL.MatchString(url) && !isKeywordList.MatchString(url) {
		_ = db.Close()
		return inbox.Database{Err: driver.ConfigErrorf(op, "the database's address is malformed: write it as %s", form)}
	}

	store := Database(db, c)
	store.OwnsPool = true
	store.SizesPool = true
	return store
}

// Database is [Connect] for a pool of your own, which you size and close. Give your repositories App.DB in its place.
func Database(db *sql.DB, c Config) inbox.Database {
	return inbox.Database{
		Pool: db, Config: c.Config, Table: c.Table, AllowLossOnCrash: c.AllowLossOnCrash,
		Migrate: func(ctx context.Context) error { return Migrate(ctx, db, c) },
		Open: func(ctx context.Context, completed inbox.Config) (*inbox.Inbox, error) {
			c := c
			c.Config = completed
			return Open(ctx, db, c)
		},
	}
}
