package sqldb

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// ErrUnresponsive means that a limit of this package has passed. It is a net.Error, so stores class it as an outage.
var ErrUnresponsive error = unresponsiveError{}

type unresponsiveError struct{}

func (unresponsiveError) Error() string {
	return "the database did not answer in time: it is frozen or unreachable, or its pooler has no free connection"
}
func (unresponsiveError) Timeout() bool   { return true }
func (unresponsiveError) Temporary() bool { return true }

// These are errors that PostgreSQL sent: that of lib/pq and pgx, and that of bun's pgdriver, which has the fields of the
// protocol.
type (
	stateError interface {
		error
		SQLState() string
	}
	fieldsError interface {
		error
		Field(code byte) string
	}
)

// SQLState returns the code of an error that PostgreSQL sent, or "".
func SQLState(err error) string {
	if e, ok := errors.AsType[stateError](err); ok {
		return e.SQLState()
	}
	if e, ok := errors.AsType[fieldsError](err); ok {
		return e.Field('C')
	}
	return ""
}

// routine returns the function of PostgreSQL that raised an error. Unlike the message, it is never translated.
func routine(err error) string {
	if e, ok := errors.AsType[stateError](err); ok {
		return peek.Public(reflect.ValueOf(e), "Routine").String()
	}
	if e, ok := errors.AsType[fieldsError](err); ok {
		return e.Field('R')
	}
	return ""
}

// constraint returns the name of the constraint that an error of PostgreSQL concerns, or "".
func constraint(err error) string {
	if e, ok := errors.AsType[stateError](err); ok {
		for _, name := range []string{"Constraint", "ConstraintName"} { // lib/pq, pgx
			if f := peek.Public(reflect.ValueOf(e), name); f.Kind() == reflect.String {
				return f.String()
			}
		}
	}
	if e, ok := errors.AsType[fieldsError](err); ok {
		return e.Field('n')
	}
	return ""
}

// MySQLCode returns the number and the SQLSTATE of an error that MySQL or MariaDB sent, or 0 and "".
func MySQLCode(err error) (number uint16, state string) {
	switch e := err.(type) { //nolint:errorlint // it walks the tree itself, because the driver's type is not linked
	case nil:
	case interface{ Unwrap() error }:
		return MySQLCode(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range e.Unwrap() {
			if number, state = MySQLCode(one); number != 0 {
				break
			}
		}
	default:
		return mysqlFields(err)
	}
	return number, state
}

// HasCode reports whether err has one of these SQLSTATEs of PostgreSQL or numbers of MySQL.
func HasCode(err error, codes ...string) bool {
	if err == nil {
		return false
	}
	number, _ := MySQLCode(err)
	return slices.Contains(codes, cmp.Or(SQLState(err), strconv.Itoa(int(number))))
}

// IsReadOnly reports whether a server refused a statement because it accepts no writes. 1047 is the error of a Galera
// node without a quorum.
func IsReadOnly(err error) bool { return HasCode(err, "25006", "1047", "1290", "1792", "1836") }

// IsDenied reports a missing privilege.
func IsDenied(err error) bool { return HasCode(err, "42501", "1044", "1142", "1143") }

// IsLocked reports that a statement did not get its lock: it could not wait longer, or lost a deadlock. 3058 is
// MySQL's deadlock between named locks.
func IsLocked(err error) bool { return HasCode(err, "55P03", "40P01", "1205", "1213", "3058", "3572") }

// ForbidsNamedLocks reports the answer to GET_LOCK of Percona XtraDB Cluster in strict mode, and of MariaDB with Galera.
func ForbidsNamedLocks(err error) bool { return HasCode(err, "1105", "1235") }

// IsConflict reports that the database rolled a transaction back for the sake of a concurrent one: a serialization
// failure or a deadlock.
func IsConflict(err error) bool { return HasCode(err, "40001", "40P01", "1213", "1020") }

// IsAborted reports that PostgreSQL refused a statement because an earlier one of its transaction had failed.
func IsAborted(err error) bool { return SQLState(err) == "25P02" }

// IsStalePlan reports whether a prepared statement failed because a migration changed the columns of its result. Both
// SQLSTATEs have other meanings, too.
func IsStalePlan(err error) bool {
	switch SQLState(err) {
	case "0A000": // the server's plan is old
		return routine(err) == "RevalidateCachedQuery"
	case "08P01": // the driver's description of the result is old
		return routine(err) == "PortalSetResultFormat"
	}
	return false
}

// Numbers of MySQL.
const (
	mysqlNoColumn      = "1054"
	mysqlNoTable       = "1146"
	mysqlInTransaction = "1568" // the isolation level cannot be set, because a transaction is open
)
