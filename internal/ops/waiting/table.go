package waiting

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// loadRows limits the IDs of one statement. From 1,000 values on, MariaDB turns a list into a join.
const loadRows = 500

// table is sekali_queued or sekali_outbox_later in one database.
type table struct {
	source string // see position
	load   func(q *sqldb.Tx, ids []int64, bodyBytes int, visit func(outboxrow.Waiting))
	lock   func(q *sqldb.Tx, id int64)
}

func (d *database) queueTable() table { return table{queueMark + d.label, queued.Load, queued.LockRow} }

// laterTable needs an outbox.
func (d *database) laterTable() table { return table{outboxMark + d.label, d.later.Load, d.later.Lock} }

// each visits the rows at the positions that still exist, in any order.
func (t table) each(q *sqldb.Tx, positions []position, bodyBytes int, visit func(outboxrow.Waiting)) {
	var ids []int64
	for _, p := range positions {
		if p.source == t.source {
			ids = append(ids, p.id)
		}
	}

	for some := range slices.Chunk(ids, loadRows) {
		t.load(q, some, bodyBytes, visit)
	}
}

// one reads a row, if it exists.
func (t table) one(q *sqldb.Tx, id int64, bodyBytes int) (row outboxrow.Waiting, found bool) {
	t.load(q, []int64{id}, bodyBytes, func(w outboxrow.Waiting) { row = w })
	return row, q.Err == nil && row.ID == id
}
