package txn

import "database/sql"

// Level returns the isolation level at which the transaction runs. It is sql.LevelDefault in a store that is not ours.
func (tx *Tx) Level() Level {
	if h, ok := tx.Handle.(Native); ok {
		return h.Join().level
	}
	return sql.LevelDefault
}
