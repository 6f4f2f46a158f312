package queued

import "github.com/sekali-mq/sekali/internal/storage/sqldb"

// LockRow waits for a transaction that leases, moves or deletes a row, and keeps others from doing so.
func LockRow(q *sqldb.Tx, id int64) {
	q.One([]any{&id}, "SELECT id FROM "+Table+" WHERE id = ? FOR UPDATE", id)
}

// MakeRowDue ends the backoff of a locked front row that no process holds.
func MakeRowDue(q *sqldb.Tx, id int64) {
	q.Exec("UPDATE "+Table+" SET due_at = now() WHERE id = ? AND behind = 0 AND holder = ''", id)
}
