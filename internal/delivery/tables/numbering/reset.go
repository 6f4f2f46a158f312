package numbering

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// ResetGroups makes all groups of a consumer begin again at their first number. The consumer's rules stay. No handler
// of the consumer may run.
func ResetGroups(ctx context.Context, db *sqldb.DB, consumer string) error {
	const table = "sekali_order_groups"
	const afterFacts = "\x02"

	groups, err := db.Beside(ctx, table)
	if err != nil {
		return err
	}
	deleteFrom := "DELETE FROM " + groups.Schema + table + " WHERE consumer = ? AND group_key >= ?"

	return db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(deleteFrom, consumer, afterFacts)
		for _, prefix := range []FactPrefix{CountersPrefix, failedPrefix, formerPrefix} {
			from, to := prefix.Range()
			q.Exec(deleteFrom+" AND group_key < ?", consumer, from, to)
		}

		return nil
	})
}
