package sqldb

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
)

// Refuses reports whether the database rejected the values of a write, and would reject them again. An outage, a
// timeout, an unknown outcome and any error that is not known here are no refusals. Neither is a duplicate key, which
// a concurrent transaction can cause.
func Refuses(ctx context.Context, db *DB, err error, values []any) bool {
	return isRefusal(err) || exceedsPacket(ctx, db, values)
}

func isRefusal(err error) bool {
	if err == nil || HasCode(err, "23505", "1062") {
		return false
	}

	if state := SQLState(err); state != "" {
		return hasClass(state, "22", "23", "54", "P0") // data, constraints, size limits, a trigger's RAISE
	}
	if number, state := MySQLCode(err); number != 0 {
		return hasClass(state, "22", "23") || slices.Contains(mysqlRefusals, number)
	}
	if e, ok := errors.AsType[sqliteError](err); ok {
		const tooBig, constraint, mismatch, primaryKey, unique = 18, 19, 20, 1555, 2067
		code := e.Code()
		return code != primaryKey && code != unique && slices.Contains([]int{tooBig, constraint, mismatch}, code&0xff)
	}
	return strings.Contains(err.Error(), "packet for query is too large") // the limit of the MySQL driver
}

// mysqlRefusals are the refusals that their SQLSTATE does not show.
var mysqlRefusals = []uint16{
	1118, 1153, 1197, 1301, // too large for a row, a packet or the binary log
	1265, 1267, 1300, 1366, 1977, 3988, // a value or a character that the column does not take
	1644, 3819, // a trigger's SIGNAL, a check constraint
}

type sqliteError interface {
	error
	Code() int
}

func hasClass(state string, classes ...string) bool {
	return slices.ContainsFunc(classes, func(class string) bool { return strings.HasPrefix(state, class) })
}

// exceedsPacket reports whether a statement with these arguments can exceed max_allowed_packet. MySQL refuses such a
// statement by closing the connection, so its error looks like an outage. If the limit cannot be read, it returns false.
func exceedsPacket(ctx context.Context, db *DB, args []any) bool {
	if !db.MySQL() {
		return false
	}

	var limit int
	err := db.Poll(ctx, func(q *Tx) { q.One([]any{&limit}, "SELECT @@max_allowed_packet") })
	return err == nil && statementSize(args) > limit
}

// statementSize returns the most bytes that MySQL can receive for a statement with these arguments.
func statementSize(args []any) int {
	size := 4 << 10 // the statement's text, numbers and times
	for _, arg := range args {
		switch v := arg.(type) {
		case string:
			size += escapedSize([]byte(v))
		case []byte:
			size += escapedSize(v)
		}
	}

	return size
}

// escapedSize returns the size of a value that the driver writes into the statement, as with interpolateParams.
func escapedSize(value []byte) int {
	size := len(value)
	for _, special := range []byte("\x00\n\r\x1a'\"\\") {
		size += bytes.Count(value, []byte{special})
	}
	return size
}

// ViolatesPrimaryKey reports that PostgreSQL has refused a row whose primary key exists in a table.
func ViolatesPrimaryKey(err error, table string) bool {
	return HasCode(err, "23505") && strings.HasPrefix(constraint(err), table+"_pkey")
}
