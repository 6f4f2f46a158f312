package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"io"
	"net"
	"syscall"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Cancelled reports whether a context ended.
func Cancelled(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// Lost reports whether a connection was refused or lost, whatever the driver.
func Lost(err error) bool {
	if errors.Is(err, driversql.ErrBadConn) || errors.Is(err, sql.ErrConnDone) || errors.Is(err, errPoolClosed) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) || errors.Is(err, syscall.EPIPE) {
		return true
	}
	var op *net.OpError
	var dns *net.DNSError
	if errors.As(err, &op) || errors.As(err, &dns) {
		return true
	}
	// The error of a context also has Timeout, so it is no net.Error here.
	var other net.Error
	return !Cancelled(err) && errors.As(err, &other)
}

// Common returns the class of errors that do not depend on the database; ok is false for
// all others.
func Common(err error) (c driver.Class, ok bool) {
	classified, isClassified := errors.AsType[*driver.Error](err)
	switch {
	case err == nil:
		return driver.Plain, true
	case isClassified:
		return classified.Class, true
	case errors.Is(err, driver.ErrUnknownCommit):
		return driver.Unknown, true
	case errors.Is(err, driver.ErrBusy):
		return driver.Transient, true
	case Cancelled(err):
		return driver.Cancelled, true
	}
	return driver.Plain, false
}

// errPoolClosed is the error of a closed *sql.DB, which database/sql does not export.
var errPoolClosed = func() error {
	db := sql.OpenDB(noConnector{})
	_ = db.Close()
	return db.PingContext(context.Background())
}()

type noConnector struct{}

func (noConnector) Connect(context.Context) (driversql.Conn, error) { return nil, driversql.ErrBadConn }
func (noConnector) Driver() driversql.Driver                        { return nil }
