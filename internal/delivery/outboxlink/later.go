package outboxlink

import (
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Later has the operators' statements for the table sekali_outbox_later. They see the rows of the outbox's Owner, and
// the rows without an owner. The transaction must be on the outbox's database.
type Later interface {
	// Walk reads the next rows by due time. It wants only rows with the Names.
	Walk(q *sqldb.Tx, n Names, s outboxrow.Sieve, after outboxrow.Place, limit int) []outboxrow.Entry
	// Few reads all rows with the Names, in any order. ok is false if there are more than limit, or if Walk is as cheap.
	Few(q *sqldb.Tx, n Names, s outboxrow.Sieve, limit int) (entries []outboxrow.Entry, ok bool)
	// Load visits the rows that still exist.
	Load(q *sqldb.Tx, ids []int64, bodyBytes int, visit func(outboxrow.Waiting))
	// Lock waits for a transaction that moves or cancels the row, and keeps others from doing so.
	Lock(q *sqldb.Tx, id int64)
	// MakeDue lets the relay send a locked row now.
	MakeDue(q *sqldb.Tx, row outboxrow.Waiting)
	// Delete removes a locked row.
	Delete(q *sqldb.Tx, id int64)
}

// Names selects the rows of one name. The zero value selects all timers, which are the rows that are no retries.
type Names struct{ Only string }
