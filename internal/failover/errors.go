package failover

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"strconv"
)

// ErrSilent means that a limit of this package has passed. It is a net.Error, so stores class it as an outage.
var ErrSilent error = silentError{}

type silentError struct{}

func (silentError) Error() string {
	return "the database did not answer in time: it is frozen or unreachable, or its pooler has no free connection"
}
func (silentError) Timeout() bool   { return true }
func (silentError) Temporary() bool { return true }

type postgresError interface {
	error
	SQLState() string
}

// SQLState returns the code of an error that PostgreSQL sent, or "".
func SQLState(err error) string {
	if e, ok := errors.AsType[postgresError](err); ok {
		return e.SQLState()
	}
	return ""
}

// ReadOnly reports whether a server refused a statement because it accepts no writes.
func ReadOnly(err error) bool {
	switch mysqlNumber(err) {
	case 1047, 1290, 1792, 1836: // 1047: a Galera node without a quorum
		return true
	}
	return SQLState(err) == "25006"
}

// HasCode reports whether err has one of these SQLSTATEs of PostgreSQL or numbers of MySQL.
func HasCode(err error, codes ...string) bool {
	return slices.Contains(codes, cmp.Or(SQLState(err), strconv.FormatUint(mysqlNumber(err), 10)))
}

// Denied reports a missing privilege.
func Denied(err error) bool { return HasCode(err, "42501", "1044", "1142", "1143") }

// NoTable reports that a table does not exist. SQLite has no code for that.
func NoTable(err error) bool { return HasCode(err, "42P01", "1146") }

// NoColumn does so for a column.
func NoColumn(err error) bool { return HasCode(err, "42703", "1054") }

// mysqlInTransaction: the isolation level cannot be set, because a transaction is open.
const mysqlInTransaction = 1568

// mysqlNumber reads the number of a *mysql.MySQLError without linking its driver.
func mysqlNumber(err error) uint64 {
	for ; err != nil; err = errors.Unwrap(err) {
		if n := field(reflect.ValueOf(err), "Number"); n.CanUint() {
			return n.Uint()
		}
		if joined, ok := err.(interface{ Unwrap() []error }); ok {
			for _, one := range joined.Unwrap() {
				if n := mysqlNumber(one); n != 0 {
					return n
				}
			}
		}
	}
	return 0
}
