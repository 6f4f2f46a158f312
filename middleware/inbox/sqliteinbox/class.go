package sqliteinbox

import (
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

const codeError = sqlite3.SQLITE_ERROR

// code returns SQLite's extended result code, or -1 if the error is not SQLite's.
func code(err error) int {
	var e *sqlite.Error
	if !errors.As(err, &e) {
		return -1
	}
	return e.Code()
}

// primary returns the low byte of an extended code.
func primary(c int) int {
	if c < 0 {
		return c
	}
	return c & 0xff
}

func class(err error) driver.Class {
	if c, ok := sqlstore.Common(err); ok {
		return c
	}
	c := code(err)
	switch c {
	case sqlite3.SQLITE_CONSTRAINT_NOTNULL, sqlite3.SQLITE_CONSTRAINT_CHECK, sqlite3.SQLITE_CONSTRAINT_DATATYPE:
		return driver.Permanent
	case sqlite3.SQLITE_READONLY_DBMOVED:
		return driver.Config
	}
	switch primary(c) {
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED, sqlite3.SQLITE_INTERRUPT, sqlite3.SQLITE_SCHEMA, sqlite3.SQLITE_PROTOCOL:
		return driver.Transient
	case sqlite3.SQLITE_IOERR, sqlite3.SQLITE_FULL, sqlite3.SQLITE_NOMEM, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_READONLY:
		return driver.Down
	case sqlite3.SQLITE_TOOBIG, sqlite3.SQLITE_MISMATCH:
		return driver.Permanent
	case sqlite3.SQLITE_PERM, sqlite3.SQLITE_AUTH, sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB:
		return driver.Config
	}
	if sqlstore.Lost(err) {
		return driver.Down
	}
	return driver.Plain
}

func busy(err error) bool {
	p := primary(code(err))
	return p == sqlite3.SQLITE_BUSY || p == sqlite3.SQLITE_LOCKED
}

// isAnswer reports whether a handler may go on after this error, as with "insert, or else update": a valid statement
// contradicts the stored data, or a trigger has refused it.
func isAnswer(err error) bool {
	switch code(err) {
	case sqlite3.SQLITE_CONSTRAINT_UNIQUE, sqlite3.SQLITE_CONSTRAINT_PRIMARYKEY, sqlite3.SQLITE_CONSTRAINT_ROWID,
		sqlite3.SQLITE_CONSTRAINT_FOREIGNKEY, sqlite3.SQLITE_CONSTRAINT_CHECK, sqlite3.SQLITE_CONSTRAINT_TRIGGER:
		return true
	}
	return false
}

// abortsTx reports whether SQLite has undone the whole transaction, or may have. Other errors undo only
// their statement.
func abortsTx(err error) bool {
	switch primary(code(err)) {
	case sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_NOMEM, sqlite3.SQLITE_INTERRUPT, sqlite3.SQLITE_CORRUPT:
		return true
	}
	return sqlstore.Cancelled(err) || sqlstore.Lost(err)
}

// uncommitted reports whether nothing was committed. The driver rolls back if COMMIT fails, but after
// an I/O error it is not known what reached the disk.
func uncommitted(err error) bool {
	switch primary(code(err)) {
	case -1, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOMEM:
		return false
	}
	return true
}
