package blackbox

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheServerSaysWhichFunctionsWrite(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.setUp("CREATE FUNCTION audit() RETURNS void LANGUAGE sql AS 'INSERT INTO facts VALUES (1)'",
			"CREATE FUNCTION price() RETURNS int STABLE LANGUAGE sql AS 'SELECT 1'")
		besideARollback := func(inside, outside string) error {
			return r.do(inside+outside, func(ctx context.Context) error {
				tx := must(r.begin(ctx))
				_, _, _ = tx.exec(ctx, inside), r.exec(ctx, outside), tx.rollback()
				return nil
			})
		}

		const report = "SELECT date_trunc('day', now()), json_agg(x), price(), random() FROM facts, LATERAL (SELECT 1) x"
		r.ok(besideARollback(debit, report))
		r.ok(besideARollback(report, credit))
		r.want(130, "SELECT sum(n) FROM accounts")

		r.wantError(besideARollback(debit, "SELECT audit()"), "would also undo")
		r.wantError(besideARollback("SELECT audit()", credit), "would also undo")
	})
}

func TestACommentDoesNotHideAStatement(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		r.ok(r.do("savepoint", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				r.ok(tx.exec(ctx, "/*tag*/ SAVEPOINT a"))
				r.wantError(tx.exec(ctx, "INSERT INTO accounts VALUES (1, 0)"), "")
				return tx.all(ctx, "/*tag*/ ROLLBACK TO SAVEPOINT a", debit)
			})
		}))

		r.wantError(r.do("commit", func(ctx context.Context) error {
			_ = r.inTx(ctx, func(tx sender) error { return tx.all(ctx, credit, "/*tag*/ COMMIT") })
			return nil
		}), "COMMIT refused")
		r.want(70, "SELECT sum(n) FROM accounts")
	})
}

func TestARollbackUnderANewerTransaction(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			older := must(r.begin(ctx))
			r.ok(older.exec(ctx, debit))
			newer := must(r.begin(ctx))
			return errors.Join(older.rollback(), newer.exec(ctx, credit), newer.commit())
		}))
		r.want(130, "SELECT sum(n) FROM accounts")
	})
}

func TestARollbackDoesNotHideTheFailureOfAnother(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.wantError(r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			_, _, _, _ = tx.exec(ctx, debit), r.exec(ctx, "SELECT 1 / 0"), tx.exec(ctx, credit), tx.rollback()
			return nil
		}), "division by zero")
	})
}

func TestNoWaitIsAnErrorThatARepositoryCanHandle(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		other := must(r.plain.Begin())
		defer other.Rollback()
		must(other.Exec(debit))

		r.ok(r.do("k", func(ctx context.Context) error {
			r.wantError(r.inTx(ctx, func(tx sender) error { return tx.exec(ctx, "SELECT n FROM accounts FOR UPDATE NOWAIT") }), "lock")
			return r.exec(ctx, credit)
		}))
		r.want(80, "SELECT n FROM accounts WHERE id = 2")
	})
}

func TestATransactionEndsWithItsContext(t *testing.T) {
	on(t, []string{"lib/pq", "mariadb", "sqlite"}, options{}, func(r *rig) {
		for i := range 10 { // package sql rolls back a moment later
			r.ok(r.do(fmt.Sprint(i), func(ctx context.Context) error {
				short, end := context.WithCancel(ctx)
				tx := must(r.begin(short))
				r.ok(tx.exec(ctx, debit))
				end()
				if i%2 == 0 {
					return nil
				}
				return r.exec(ctx, "INSERT INTO facts SELECT sum(n) FROM accounts")
			}))
		}
		r.want(5, "SELECT count(*) FROM facts WHERE n = 100")
		r.want(100, "SELECT sum(n) FROM accounts")
	})
}

func TestTwoTransactionsCanUseOneNameForSavepoints(t *testing.T) {
	testkit.FullOnly(t)
	on(t, everywhere, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			return r.inTx(ctx, func(older sender) error {
				r.ok(older.exec(ctx, "SAVEPOINT a"))
				r.ok(r.inTx(ctx, func(newer sender) error { return newer.all(ctx, "SAVEPOINT a", debit, "ROLLBACK TO a", credit) }))
				return older.exec(ctx, "RELEASE SAVEPOINT a")
			})
		}))
		r.want(130, "SELECT sum(n) FROM accounts")
	})
}

func TestAStatementAfterADuplicateIsNoDuplicate(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			for _, want := range []string{"23505", "25P02"} {
				var e interface{ SQLState() string }
				if err := tx.exec(ctx, "INSERT INTO accounts VALUES (1, 0)"); !errors.As(err, &e) || e.SQLState() != want {
					r.Errorf("error %v, want SQLSTATE %s", err, want)
				}
			}
			return tx.rollback()
		}))
	})
}

func TestARollbackMayUndoWhatACommitHasEnded(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			r.ok(tx.exec(ctx, debit))
			r.ok(r.inTx(ctx, func(tx sender) error {
				return tx.all(ctx, "SET LOCAL app.tenant = 1", "SELECT n FROM facts FOR UPDATE")
			}))
			return tx.rollback()
		}))
		r.want(100, "SELECT sum(n) FROM accounts")
	})
}

func TestARollbackOfOnlyLocksKeepsAnEvent(t *testing.T) {
	on(t, onServers, options{}, func(r *rig) {
		out := r.outbox()
		r.ok(r.do("k", func(ctx context.Context) error {
			tx := must(r.begin(ctx))
			return errors.Join(tx.exec(ctx, "SELECT n FROM accounts FOR UPDATE"), publish(ctx, out), tx.rollback())
		}))
		r.want(1, "SELECT count(*) FROM sekali_outbox")
	})
}

func TestTheEndOfANewerTransactionKeepsTheSavepointOfAnOlderOne(t *testing.T) {
	testkit.FullOnly(t)
	on(t, everywhere, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			older, newer := must(r.begin(ctx)), must(r.begin(ctx))
			return errors.Join(older.exec(ctx, "SAVEPOINT a"), newer.commit(), older.all(ctx, debit, "ROLLBACK TO a"), older.commit())
		}))
		r.want(100, "SELECT sum(n) FROM accounts")
	})
}

func TestAReleaseInAnOlderTransactionLetsANewerOneCommit(t *testing.T) {
	on(t, everywhere, options{}, func(r *rig) {
		cross := func(end func(newer transaction) error) func(context.Context) error {
			return func(ctx context.Context) error {
				older := must(r.begin(ctx))
				r.ok(older.exec(ctx, "SAVEPOINT a"))
				newer := must(r.begin(ctx))
				r.ok(older.exec(ctx, "RELEASE SAVEPOINT a"))
				return errors.Join(newer.exec(ctx, debit), end(newer), older.commit())
			}
		}

		r.wantError(r.do("undone", cross(func(newer transaction) error { return newer.rollback() })), "from outside of its transaction")
		r.want(100, "SELECT sum(n) FROM accounts")
		r.ok(r.do("committed", cross(func(newer transaction) error { return newer.commit() })))
		r.want(70, "SELECT sum(n) FROM accounts")
	})
}
