package blackbox

import (
	"context"
	"testing"
)

// The server never sees a statement that the driver refuses, so a plain pool commits the earlier writes.
func TestAStatementThatTheDriverRefusesLeavesNoClaimWithoutTheEarlierWrites(t *testing.T) {
	on(t, []string{"lib/pq", "pgx/stdlib"}, options{}, func(r *rig) {
		err := r.do("k", func(ctx context.Context) error {
			tx := must(r.joined.BeginTx(ctx, nil))
			must(tx.ExecContext(ctx, debit))
			if _, err := tx.ExecContext(ctx, "INSERT INTO facts VALUES ($1)", 1, 2); err == nil {
				r.Error("the driver has accepted a surplus argument")
			}
			_ = tx.Commit()
			return nil
		})

		if err == nil {
			r.want(20, "SELECT n FROM accounts WHERE id = 1")
			return
		}
		r.want(50, "SELECT n FROM accounts WHERE id = 1")
		r.want(0, "SELECT count(*) FROM processed_messages")
	})
}
