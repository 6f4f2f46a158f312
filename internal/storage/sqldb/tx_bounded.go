package sqldb

import (
	"fmt"
	"math"
)

// BeforeNewest returns the id after which a table has its newest rows, so many of them. It returns 0 if the table has no
// older row, or if rows is 0.
func (q *Tx) BeforeNewest(table string, rows int) (id int64) {
	if rows > 0 {
		q.One([]any{&id}, "SELECT id FROM "+table+" ORDER BY id DESC LIMIT 1 OFFSET ?", rows)
	}

	return id
}

// IDsAfter is a condition on the column id. It has an upper end, because PostgreSQL without statistics takes an open
// range for a third of the table, and then reads all of it.
func IDsAfter(id int64) string { return fmt.Sprintf("id > %d AND id <= %d", id, int64(math.MaxInt64)) }

// PreferIndexes is the statement of [Tx.PreferIndexes].
const PreferIndexes = "SELECT set_config('enable_sort', 'off', true), set_config('enable_seqscan', 'off', true), " +
	"set_config('jit', 'off', true)"

// PreferIndexes makes PostgreSQL walk indexes for the rest of the transaction. A backlog grows faster than its
// statistics, by which it may scan or sort a whole table to find the few rows before a LIMIT.
func (q *Tx) PreferIndexes() {
	if q.Dialect == Postgres {
		q.Exec(PreferIndexes)
	}
}
