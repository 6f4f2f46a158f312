package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// OpenError returns the error of Open and Migrate. It says what to do if the database does not
// answer, and never shows a connection string.
func OpenError(op string, class func(error) driver.Class, err error) error {
	if _, ok := errors.AsType[*url.Error](err); ok {
		return driver.ConfigErrorf(op, "the connection string is not a valid URL: escape special characters of the password (url.QueryEscape)")
	}
	var told *driver.Error
	if errors.As(err, &told) && told.Op == op {
		return err
	}
	c := class(err)
	switch text := err.Error(); {
	case strings.Contains(text, "SSL is not enabled on the server"), strings.Contains(text, "server refused TLS connection"): // lib/pq, pgx
		c, err = driver.Config, fmt.Errorf("the server does not use TLS: turn it on there, or add sslmode=disable to the URL: %w", err)
	case sqldb.IsPoolerError(err):
		err = sqldb.ExplainPooler(err)
	case Cancelled(err):
		c, err = driver.Down, fmt.Errorf("no answer from the database in time: is it running, and is the address right? %w", err)
	case c == driver.Down:
		err = fmt.Errorf("the database takes no connections: start it, or correct the address: %w", err)
	case c == driver.Config:
		err = fmt.Errorf("the database refuses: correct user, password, database name or privileges: %w", err)
	case c == driver.Plain:
		c = driver.Config
	}
	return &driver.Error{Op: op, Class: c, Err: err}
}

// Ready reads the other tables of Sekali. They exist if Migrate was called.
func (a *Admin) Ready(ctx context.Context, pkg string) error {
	_, _, err := a.Consumer(ctx, "")
	if err == nil {
		_, err = a.Actions(ctx, 0)
	}
	if err == nil || sqldb.IsPoolerError(err) {
		return err
	}
	if sqldb.IsDenied(err) { // wrapped, because the CLI advises a reader to get less
		return advice.Errorf("%w: if the table exists, let this user read and change it; otherwise %s",
			err, advice.CreateTables("call "+pkg+".Migrate"))
	}
	if c := a.d.Class(err); c == driver.Plain || c == driver.Config { // SQLite has no class for a missing table
		fix := advice.CreateTables("create the table with " + pkg + ".Migrate or " + pkg + ".Schema")
		return advice.Errorf("%v: %s, and let this user read and change it", err, fix) // the class of err says less
	}
	return err
}
