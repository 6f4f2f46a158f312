package join

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Only PostgreSQL can make a savepoint read-only. Elsewhere, the Join refuses a statement whose text shows a write. On
// MySQL it also sends statements whose text does not tell, and asks the server afterwards.

// untold has the first words of MySQL's statements that may either read or write.
var untold = setOf(`call execute analyze checksum get handler help`)

// showsWrite reports whether the text of a statement is enough to refuse it in a read-only transaction.
func (j *Join) showsWrite(s *statement) bool {
	d := j.rules.Words.Dialect
	if d != sqldb.MySQL || s.effect != changesData {
		return d == sqldb.SQLite && s.effect == changesData
	}

	return slices.ContainsFunc(s.parts, func(p part) bool {
		var alone statement
		alone.add(d, p)
		return alone.effect == changesData && !untold[p.at(0).text]
	})
}

// rowsWritten counts the rows that the session has inserted, changed or deleted. MariaDB and MySQL each skip the other's
// comment. MySQL also counts the rows of its internal temporary tables.
const rowsWritten = `SELECT CAST(SUM(variable_value) AS UNSIGNED)
	FROM /*M!100000 information_schema.session_status */ /*!80000 performance_schema.session_status */
	WHERE UPPER(variable_name) IN ('HANDLER_WRITE', 'HANDLER_UPDATE', 'HANDLER_DELETE')`

// withoutWrites calls send, and fails the run if MySQL has written a row meanwhile.
func (j *Join) withoutWrites(send func() error) error {
	before, err := j.conn.Strings(rowsWritten)
	if err != nil {
		return j.Refuse(err)
	}

	sent := send() // a procedure can write and then fail
	if j.conn.Failure() != nil {
		return sent
	}
	if j.conn.Streaming() {
		return j.Refuse(ErrTooLarge)
	}

	after, err := j.conn.Strings(rowsWritten)
	switch {
	case err != nil:
		return j.Refuse(err)
	case !slices.Equal(before, after):
		return j.Refuse(errReadOnly)
	}
	return sent
}
