package blackbox

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var errHandler = errors.New("the handler fails")

// lock returns the statements that take and release a session lock, and a query that counts its holders.
func (r *rig) lock() (take, release, holders string) {
	if r.store == "mariadb" { // its names belong to the server
		name := "'" + testkit.Name(r) + "'"
		return "SELECT GET_LOCK(" + name + ", 60)", "SELECT RELEASE_LOCK(" + name + ")", "SELECT 1 - IS_FREE_LOCK(" + name + ")"
	}
	return "SELECT pg_advisory_lock(7)", "SELECT pg_advisory_unlock(7)::int", `SELECT count(*) FROM pg_locks
		WHERE locktype = 'advisory' AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`
}

func TestASessionLockLastsUntilTheRealCommit(t *testing.T) {
	on(t, onServers, options{}, func(r *rig) {
		take, release, holders := r.lock()
		r.ok(r.do("k", func(ctx context.Context) error {
			r.ok(r.exec(ctx, take))
			r.ok(r.withdraw(ctx, 0))
			if released, err := r.read(ctx, release); released != 1 || err != nil {
				r.Errorf("the release returned %d, %v", released, err)
			}
			r.want(1, holders)
			return nil
		}))
		r.want(0, holders)

		r.wantError(r.do("fails", func(ctx context.Context) error { return errors.Join(r.exec(ctx, take), errHandler) }), "fails")
		r.want(0, holders)
	})
}

func TestGoroutinesDoNotShareASessionLock(t *testing.T) {
	testkit.FullOnly(t)
	on(t, onServers, options{}, func(r *rig) {
		take, release, _ := r.lock()
		r.ok(r.do("k", func(ctx context.Context) error {
			r.each(12, func(int) error {
				if err := r.exec(ctx, take); err != nil {
					return err
				}
				n, err := r.read(ctx, "SELECT n FROM accounts WHERE id = 1")
				return errors.Join(err, r.all(ctx, "UPDATE accounts SET n = 1"+strings.Repeat(" + 1", n), release))
			})
			return nil
		}))
		r.want(62, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestARollbackThatReleasesASessionLockFailsTheRun(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		take, _, _ := r.lock()
		r.wantError(r.do("k", func(ctx context.Context) error {
			_ = r.inTx(ctx, func(tx sender) error { return errors.Join(tx.exec(ctx, take), errHandler) })
			_ = r.withdraw(ctx, 0)
			return nil
		}), "take the lock before Begin")
	})
}

func TestAConnIsOneSession(t *testing.T) {
	on(t, []string{"lib/pq", "mariadb"}, options{}, func(r *rig) {
		take, release, holders := r.lock()
		background := context.Background()
		r.ok(r.do("inside", func(ctx context.Context) error {
			conn := must(r.joined.Conn(ctx))
			defer conn.Close()
			r.ok(sqlSender(conn).exec(ctx, take))
			if released, err := sqlSender(conn).read(background, release); released != 1 || err != nil {
				r.Errorf("the release with another context returned %d, %v", released, err)
			}
			return nil
		}))

		r.wantError(r.do("outside", func(ctx context.Context) error {
			conn := must(r.joined.Conn(ctx))
			defer conn.Close()
			s := sqlSender(conn)
			r.ok(s.exec(background, take))
			_ = s.exec(ctx, "INSERT INTO facts VALUES (1)")
			return s.exec(background, release)
		}), "pass the handler's context to that statement")
		r.want(0, holders)
	})
}

func TestAFailedRunLeavesNoStateOnMySQL(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		r.plain.SetMaxOpenConns(1)
		stage := func(ctx context.Context) error {
			return r.all(ctx, "SET @tenant = 7", "CREATE TEMPORARY TABLE staged (n INT)")
		}
		r.wantError(r.do("k", func(ctx context.Context) error { return errors.Join(stage(ctx), errHandler) }), "fails")
		r.want(1, "SELECT @tenant IS NULL")
		r.ok(r.do("k", stage))
	})
}

func TestCommitEndsWhatARealCommitEnds(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.setUp("UPDATE accounts SET n = 0")
		page := func(ctx context.Context, create string) error {
			return r.inTx(ctx, func(tx sender) error {
				return tx.all(ctx, create, `INSERT INTO "Staged" VALUES (5)`, `DECLARE "Next" CURSOR FOR SELECT 1`,
					`UPDATE accounts SET n = n + (SELECT sum(n) FROM "Staged") WHERE id = 1`)
			})
		}

		r.ok(r.do("dropped", func(ctx context.Context) error {
			const create = `CREATE TEMP TABLE "Staged" (n INT) ON COMMIT DROP`
			return errors.Join(page(ctx, create), page(ctx, create))
		}))
		r.want(10, "SELECT n FROM accounts WHERE id = 1")

		r.ok(r.do("emptied", func(ctx context.Context) error {
			const create = `CREATE TEMP TABLE IF NOT EXISTS "Staged" (n INT) ON COMMIT DELETE ROWS`
			return errors.Join(page(ctx, create), page(ctx, create), page(ctx, "SELECT 1"))
		}))
		r.want(25, "SELECT n FROM accounts WHERE id = 1")
	})
}

func TestSetLocalOutsideOfATransactionHoldsUntilTheRunEnds(t *testing.T) {
	testkit.FullOnly(t)
	on(t, onPostgres, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			return r.all(ctx, "SET LOCAL app.tenant = 2", "DELETE FROM accounts WHERE id::text = current_setting('app.tenant', true)")
		}))
		r.want(1, "SELECT sum(id) FROM accounts")
	})
}

func TestRawReachesTheConnectionOfTheRun(t *testing.T) {
	on(t, []string{"pgx/stdlib"}, options{}, func(r *rig) {
		load := func(ctx context.Context) error {
			conn := must(r.joined.Conn(ctx))
			defer conn.Close()
			return inbox.Raw(ctx, conn, func(c any) error {
				_, err := c.(*stdlib.Conn).Conn().CopyFrom(ctx, pgx.Identifier{"facts"}, []string{"n"}, pgx.CopyFromRows([][]any{{1}}))
				return err
			})
		}

		r.wantError(r.do("k", func(ctx context.Context) error { return errors.Join(load(ctx), errHandler) }), "fails")
		r.want(0, "SELECT count(*) FROM facts")
		r.ok(errors.Join(r.do("k", load), r.do("k", load), load(r.Context())))
		r.want(2, "SELECT count(*) FROM facts")
	})
}

func TestCommitEmptiesATableOfAnotherRole(t *testing.T) {
	on(t, onPostgres, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			r.ok(r.inTx(ctx, func(tx sender) error {
				return tx.all(ctx, "CREATE TEMP TABLE staged (n INT) ON COMMIT DELETE ROWS", "INSERT INTO staged VALUES (1)",
					"SET LOCAL ROLE pg_monitor")
			}))
			return r.exec(ctx, "INSERT INTO facts SELECT count(*) FROM staged")
		}))
		r.want(0, "SELECT n FROM facts")
	})
}

func TestTemporaryTablesAreNotShared(t *testing.T) {
	const create = "CREATE TEMPORARY TABLE IF NOT EXISTS staged (n INT)"
	on(t, everywhere, options{}, func(r *rig) {
		r.wantError(r.do("nested", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				r.ok(tx.exec(ctx, create))
				_ = r.inTx(ctx, func(tx sender) error { return tx.exec(ctx, create) })
				return nil
			})
		}), "give the tables different names")

		r.ok(r.do("dropped", func(ctx context.Context) error {
			drop := map[bool]string{true: "DROP TEMPORARY TABLE staged", false: "DROP TABLE staged"}[r.store == "mariadb"]
			return r.inTx(ctx, func(tx sender) error {
				r.ok(tx.all(ctx, create, drop))
				return r.inTx(ctx, func(tx sender) error { return tx.all(ctx, create, drop) })
			})
		}))
		if r.joined == nil {
			return
		}

		r.ok(r.do("connections", func(ctx context.Context) error {
			first, second := must(r.joined.Conn(ctx)), must(r.joined.Conn(ctx))
			defer second.Close()
			fill, apply := []string{create, "DELETE FROM staged", "INSERT INTO staged VALUES (1)"}, "INSERT INTO facts SELECT n FROM staged"
			r.ok(sqlSender(first).all(ctx, fill...))
			other := beside(ctx, func(ctx context.Context) error {
				return sqlSender(second).all(ctx, append(fill, "UPDATE staged SET n = 10", apply)...)
			})
			return errors.Join(sqlSender(first).exec(ctx, apply), first.Close(), other())
		}))
		r.want(11, "SELECT sum(n) FROM facts")
	})
}

func TestTheLastIDIsNotThatOfAnEvent(t *testing.T) {
	testkit.FullOnly(t)
	on(t, everywhere, options{}, func(r *rig) {
		key, lastID := "SERIAL", "SELECT lastval()"
		switch r.store {
		case "mariadb":
			lastID = "SELECT LAST_INSERT_ID()"
		case "sqlite":
			key, lastID = "INTEGER PRIMARY KEY", "SELECT last_insert_rowid()"
		}
		r.setUp("CREATE TABLE orders (id " + key + ", n INT)")
		out := r.outbox()

		r.wantError(r.do("k", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				r.ok(tx.all(ctx, "INSERT INTO orders (n) VALUES (1)", lastID))
				r.ok(publish(ctx, out))
				_ = tx.exec(ctx, lastID)
				return nil
			})
		}), "use RETURNING")
	})
}

func TestAFailedRunDoesNotKeepGoroutinesWaiting(t *testing.T) {
	on(t, onServers, options{}, func(r *rig) {
		take, _, _ := r.lock()
		r.wantError(r.do("k", func(ctx context.Context) error {
			r.ok(r.exec(ctx, take))
			other := beside(ctx, func(ctx context.Context) error { return r.exec(ctx, take) })
			_ = r.exec(ctx, "COMMIT")
			return other()
		}), "COMMIT refused")
	})
}
