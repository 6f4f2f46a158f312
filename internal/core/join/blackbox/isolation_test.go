package blackbox

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A way handles the requests 0 to n-1 with a repository's method.
type way func(r *rig, n int, method func(ctx context.Context, i int) error)

var ways = map[string]way{
	"handlers": func(r *rig, n int, method func(context.Context, int) error) {
		r.each(n, func(i int) error {
			return r.do(fmt.Sprint(i), func(ctx context.Context) error { return method(ctx, i) })
		})
	},
	"batches": func(r *rig, n int, method func(context.Context, int) error) {
		const size = 5
		r.each(size, func(column int) error { // so the requests for one room are in different batches
			var claims []inbox.Claim
			for i := column; i < n; i += size {
				claims = append(claims, inbox.Claim{Consumer: "c", Key: fmt.Sprint(i)})
			}
			return r.batch(claims, func(ctx context.Context, row int) error { return method(ctx, row*size+column) })
		})
	},
}

// batch handles messages together, and alone if that fails, as the middleware does.
func (r *rig) batch(claims []inbox.Claim, fn func(ctx context.Context, i int) error) error {
	done, _ := r.box.DoBatch(r.Context(), "c", claims, func(ctx context.Context, claimed []int) (err error) {
		for n := 0; n < len(claimed) && err == nil; n++ {
			err = fn(ctx, claimed[n])
		}
		return err
	})

	for i, c := range claims {
		if done[i] {
			continue
		}
		if err := r.do(c.Key, func(ctx context.Context) error { return fn(ctx, i) }); err != nil {
			return err
		}
	}
	return nil
}

func (r *rig) withdraw(ctx context.Context, _ int) error {
	return r.inTx(ctx, func(tx sender) error {
		balance, err := tx.read(ctx, "SELECT n FROM accounts WHERE id = 1")
		if err != nil {
			return err
		}
		return tx.all(ctx, fmt.Sprintf("UPDATE accounts SET n = %d WHERE id = 1", balance-100), "INSERT INTO facts VALUES (100)")
	})
}

func TestWithdrawalsGetTheDefaultLevelOfThePool(t *testing.T) {
	testkit.FullOnly(t)
	for _, level := range []string{"serializable", "repeatable read"} {
		for name, handle := range ways {
			t.Run(level+"/"+name, func(t *testing.T) {
				on(t, onPostgres, options{level: level}, func(r *rig) {
					n := testkit.Size(24, 100)
					handle(r, n, r.withdraw)
					r.want(100*n, "SELECT sum(n) FROM facts")
					r.want(100*n, "SELECT 50 - n FROM accounts WHERE id = 1")
					r.wantLogged(1, "this consumer now runs at")
				})
			})
		}
	}
}

func TestInTxGetsTheDefaultLevelOfPostgreSQL(t *testing.T) {
	testkit.FullOnly(t)
	on(t, onPostgres, options{level: "serializable"}, func(r *rig) {
		err := r.box.InTx(r.Context(), func(ctx context.Context) error {
			r.ok(r.exec(ctx, "SELECT n FROM accounts"))
			r.setUp("UPDATE accounts SET n = 0")
			return r.withdraw(ctx, 0)
		})
		if private.Of(r.box).Class(err) != driver.Transient {
			r.Errorf("error %v, want a serialization failure", err)
		}
	})
}

func TestAHandlerWithoutRepositoriesStaysReadCommitted(t *testing.T) {
	on(t, []string{"lib/pq"}, options{level: "serializable"}, func(r *rig) {
		var level string
		r.ok(r.do("k", func(ctx context.Context) error {
			return must(inbox.Tx(ctx)).QueryRowContext(ctx, "SHOW transaction_isolation").Scan(&level)
		}))
		if level != "read committed" {
			r.Errorf("the level is %s", level)
		}
	})
}

// bookings are right at the default of MySQL. Each is wrong at READ COMMITTED, or at REPEATABLE READ after another read.
var bookings = map[string]func(r *rig, ctx context.Context, room int) error{
	"a locking count": func(r *rig, ctx context.Context, room int) error {
		return r.inTx(ctx, func(tx sender) error { return book(ctx, tx, room, " FOR UPDATE") })
	},
	"a read, then a lock": func(r *rig, ctx context.Context, room int) error {
		if _, err := r.read(ctx, "SELECT count(*) FROM facts"); err != nil {
			return err
		}
		return r.inTx(ctx, func(tx sender) error {
			if _, err := tx.read(ctx, "SELECT n FROM accounts WHERE id = 1 FOR UPDATE"); err != nil {
				return err
			}
			return book(ctx, tx, room, "")
		})
	},
	"DELETE, then INSERT": func(r *rig, ctx context.Context, room int) error {
		return r.inTx(ctx, func(tx sender) error {
			return tx.all(ctx, fmt.Sprint("DELETE FROM facts WHERE n = ", room), fmt.Sprintf("INSERT INTO facts VALUES (%d)", room))
		})
	},
}

func book(ctx context.Context, tx sender, room int, lock string) error {
	taken, err := tx.read(ctx, fmt.Sprint("SELECT count(*) FROM facts WHERE n = ", room, lock))
	if taken > 0 || err != nil {
		return err
	}
	return tx.exec(ctx, fmt.Sprintf("INSERT INTO facts VALUES (%d)", room))
}

func TestEachRoomIsBookedOnceOnMySQL(t *testing.T) {
	for repository, method := range bookings {
		for name, handle := range ways {
			t.Run(repository+"/"+name, func(t *testing.T) {
				on(t, []string{"mariadb"}, options{}, func(r *rig) {
					rooms := testkit.Size(10, 100)
					handle(r, 4*rooms, func(ctx context.Context, i int) error { return method(r, ctx, i/4) })
					r.want(rooms, "SELECT count(*) FROM facts")
					r.want(rooms, "SELECT count(DISTINCT n) FROM facts")
					r.wantLogged(1, "this consumer now runs at Serializable")
				})
			})
		}
	}
}

func TestTwoReadsOfATransactionSeeOneStateOnMySQL(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		runs := 0
		r.ok(r.do("k", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				first := must(tx.read(ctx, "SELECT n FROM accounts WHERE id = 1"))
				if runs++; runs == 1 {
					r.setUp("UPDATE accounts SET n = IF(id = 1, 80, 20)")
				}
				second, _ := tx.read(ctx, "SELECT n FROM accounts WHERE id = 2")
				return tx.exec(ctx, fmt.Sprintf("INSERT INTO facts VALUES (%d)", first+second))
			})
		}))
		r.want(100, "SELECT sum(n) FROM facts")
	})
}

func TestReadThenAddStaysReadCommittedOnMySQL(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		r.ok(r.do("k", func(ctx context.Context) error {
			return r.inTx(ctx, func(tx sender) error {
				return tx.all(ctx, "SELECT n FROM accounts", "UPDATE accounts SET n = n + 1", "INSERT INTO facts VALUES (1)")
			})
		}))
		r.wantLogged(0, "runs at")
	})
}

func TestInTxOnMySQLWarnsOrNamesItsLevel(t *testing.T) {
	on(t, []string{"mariadb"}, options{}, func(r *rig) {
		method := bookings["a locking count"]
		r.each(40, func(i int) (err error) {
			for first := true; first || private.Of(r.box).Class(err) == driver.Transient; first = false {
				err = r.box.InTxAt(r.Context(), sql.LevelSerializable, func(ctx context.Context) error { return method(r, ctx, i/4) })
			}
			return err
		})
		r.want(10, "SELECT count(*) FROM facts")
		r.wantLogged(0, "InTxAt")

		for range 2 {
			r.ok(r.box.InTx(r.Context(), func(ctx context.Context) error { return method(r, ctx, 0) }))
		}
		r.wantLogged(1, "use InTxAt")
		r.wantError(r.box.InTxAt(r.Context(), sql.LevelSnapshot, nil), "use READ COMMITTED")
	})
}

func TestALockingReadInAFunctionOrTriggerRaisesTheLevelOnMySQL(t *testing.T) {
	const next = "BEGIN DECLARE v INT; SELECT count(*) + 1 INTO v FROM facts FOR UPDATE; INSERT INTO facts VALUES (v); "
	for name, c := range map[string]struct{ create, insert string }{
		"function": {"CREATE FUNCTION next_no() RETURNS INT DETERMINISTIC " + next + "RETURN v; END", "SELECT next_no()"},
		"trigger":  {"CREATE TRIGGER numbered BEFORE INSERT ON orders FOR EACH ROW " + next + "END", "INSERT INTO orders VALUES (0)"},
	} {
		t.Run(name, func(t *testing.T) {
			on(t, []string{"mariadb"}, options{}, func(r *rig) {
				r.setUp("CREATE TABLE orders (n INT)", c.create)
				r.ok(r.do("other", func(ctx context.Context) error { return r.exec(ctx, debit) }))
				r.wantLogged(0, "runs at")

				ways["handlers"](r, 12, func(ctx context.Context, _ int) error {
					return r.inTx(ctx, func(tx sender) error { return tx.all(ctx, c.insert, "DO SLEEP(0.005)") }) // invites the others
				})
				r.want(12, "SELECT count(DISTINCT n) FROM facts")
				r.wantLogged(1, "function or trigger")
			})
		})
	}
}
