package sqldb

import (
	"errors"
	"slices"
	"strings"
)

// LacksResource reports whether a database refused work because it has run out of something, such as disk space, memory
// or connections. The code does not say whether the statement alone has used that up.
func LacksResource(err error) bool {
	if state := SQLState(err); state != "" {
		return strings.HasPrefix(state, "53") // the class "insufficient resources"
	}
	if e, ok := errors.AsType[sqliteError](err); ok {
		return slices.Contains(sqliteResourceCodes, e.Code()&0xff) // the low byte is the primary code
	}

	number, _ := MySQLCode(err)
	return slices.Contains(mysqlResourceNumbers, number)
}

var sqliteResourceCodes = []int{
	7,  // SQLITE_NOMEM
	10, // SQLITE_IOERR: a disk quota, or no space for the index of the WAL
	13, // SQLITE_FULL
	14, // SQLITE_CANTOPEN: no file descriptor for a journal or a temporary file
}

var mysqlResourceNumbers = []uint16{
	1021, 1114, // the disk or the table is full
	3, 1026, 1030, 1180, // a file, the storage engine or the commit failed to write, as they do on a full disk
	5, 1037, 1041, 1135, // no memory, no threads
	1040, 1203, 1226, // limits of connections
	1461, // max_prepared_stmt_count
}
