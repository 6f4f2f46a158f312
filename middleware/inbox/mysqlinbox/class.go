package mysqlinbox

import (
	"errors"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Numbers that the store acts on.
const (
	duplicateEntry  = 1062
	lockWaitTimeout = 1205
	lockNoWait      = 3572
	noSuchSavepoint = 1305
	outOfRange      = 1690
	// Of prepared statements.
	unknownStatement  = 1243
	tooManyStatements = 1461
	needsPrepare      = 1615
	// The server is read-only: a failover is under way.
	readOnlyOption = 1290
	readOnlyTx     = 1792
	readOnlyMode   = 1836
)

func number(err error) uint16 {
	n, _ := sqldb.MySQLCode(err)
	return n
}

// classes of numbers that SQLSTATE does not tell apart.
// https://dev.mysql.com/doc/mysql-errors/8.0/en/server-error-reference.html
// https://mariadb.com/kb/en/mariadb-error-codes/
var classes = map[driver.Class][]uint16{
	driver.Transient: {
		lockWaitTimeout, lockNoWait,
		1020, // MariaDB: the row changed since the snapshot
		1206, // no memory for more locks
		1412, // the table's definition changed
		1637, // too many transactions
		1689, // DDL waits for the lock
		3058, // MySQL: a deadlock between named locks
		3100, // group replication refused the commit
	},
	driver.Down: {
		1077, 1079, 3032, 3168, // shutdown, offline
		1129, // the host is blocked
		readOnlyOption, readOnlyTx, readOnlyMode,
		1927, 3169, 4031, // the connection was ended
	},
	driver.Permanent: {
		1153,                               // larger than max_allowed_packet
		1048, 1265, 1300, 1364, 1366, 1411, // a value that the column does not take
		1977,       // MariaDB: a character that the column does not have
		3819, 4025, // check constraint
	},
	driver.Config: {
		1044, 1130, 1142, 1143, 1227, 1251, 1370, 1820, 1862, 3118, // privileges, passwords
		1049, noSuchSavepoint, // no such database, procedure or function
		1665, // binlog_format is STATEMENT
	},
}

// states are classes by SQLSTATE or its first two characters.
var states = map[string]driver.Class{
	"08": driver.Down, // connection
	"22": driver.Permanent,
	"28": driver.Config,
	"3D": driver.Config,
	"40": driver.Transient, // deadlock
	// No such table or column.
	"42S02": driver.Config,
	"42S22": driver.Config,
}

var byNumber = func() map[uint16]driver.Class {
	m := make(map[uint16]driver.Class)
	for class, numbers := range classes {
		for _, n := range numbers {
			m[n] = class
		}
	}
	return m
}()

func class(err error) driver.Class {
	if c, ok := sqlstore.Common(err); ok {
		return c
	}
	n, state := sqldb.MySQLCode(err)
	if n != 0 && sqldb.LacksResource(err) {
		return driver.Down
	}
	if c, ok := byNumber[n]; ok {
		return c
	}
	if c, ok := states[state]; ok {
		return c
	}
	switch {
	case n != 0:
		return states[state[:2]] // defaults to Plain
	case errors.Is(err, mysql.ErrPktTooLarge):
		return driver.Permanent
	case !muddled(err) && (errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, mysql.ErrMalformPkt) || sqlstore.Lost(err)):
		return driver.Down
	}
	return driver.Plain
}

// muddled reports whether the handler sent a statement while a result was open. The driver then
// gives up the connection. That is no outage.
func muddled(err error) bool {
	return errors.Is(err, mysql.ErrBusyBuffer) || errors.Is(err, mysql.ErrPktSync) || errors.Is(err, mysql.ErrPktSyncMul)
}

// answers are the errors with which the server says that a valid statement contradicts the stored data.
var answers = []uint16{
	duplicateEntry, 1022, 1169, 1586, 1761, 1762, 1859, // duplicate key
	1216, 1217, 1451, 1452, // foreign key
	3819, 4025, 1369, // CHECK, also of a view
	1329,       // a stored program has found no row
	1643, 1644, // SIGNAL
}

// isAnswer reports whether a handler may go on after this error, as with "insert, or else update". The SQLSTATE of a
// duplicate key does not tell, because NOT NULL and an ambiguous column have the same one.
func isAnswer(err error) bool {
	const userDefined = "45" // a SIGNAL with a number of its own
	n, state := sqldb.MySQLCode(err)
	return !abortsTx(err) && (slices.Contains(answers, n) || strings.HasPrefix(state, userDefined))
}

// abortsTx reports whether no savepoint may undo this error. After some of them the server has rolled the transaction
// back. After the others it has rolled back only the statement, but the cause is not the message.
func abortsTx(err error) bool {
	const interrupted = "70"
	c := class(err)
	n, state := sqldb.MySQLCode(err)
	return c == driver.Transient || c == driver.Down || c == driver.Cancelled || muddled(err) ||
		strings.HasPrefix(state, interrupted) || n == 3024 // MySQL: max_execution_time
}

// uncommitted reports whether the server said that it did not commit. After any other error of
// COMMIT, that is not known.
func uncommitted(err error) bool {
	switch number(err) {
	case readOnlyOption, readOnlyTx, readOnlyMode:
		return true
	}
	return class(err) == driver.Transient
}
