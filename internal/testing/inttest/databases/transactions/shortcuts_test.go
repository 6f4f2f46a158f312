package transactions

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestAHandlerGetsATransactionOfThePool(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		stmt := must(s.pool.PrepareContext(t.Context(), "UPDATE stock SET n = n + 1"))
		defer stmt.Close()
		use := func(ctx context.Context, tx *sql.Tx) error {
			_, err := tx.StmtContext(ctx, stmt).ExecContext(ctx)
			return err
		}
		swallows := func(ctx context.Context) error {
			if tx, err := inbox.UncheckedTx(ctx); err == nil {
				return use(ctx, tx)
			}
			return nil
		}

		taken := 0
		for name, c := range map[string]struct {
			warm    bool
			runs    int64
			handler func(ctx context.Context) error
		}{
			"from its first run on": {false, 2, swallows},
			"swallows the error":    {true, 3, swallows},
			"panics at the error":   {true, 3, func(ctx context.Context) error { return use(ctx, must(inbox.UncheckedTx(ctx))) }},
			"inbox.Stmt": {true, 2, func(ctx context.Context) error {
				_, err := must(inbox.Stmt(ctx, stmt)).ExecContext(ctx)
				return err
			}},
		} {
			testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: name}))
			do := func(handler func(ctx context.Context) error) {
				if out, err := s.do(inbox.Claim{Consumer: name, Key: newClaim().Key}, handler); out != inbox.Processed {
					t.Errorf("%s: %s, %v", name, out, err)
				}
				taken++
			}
			if c.warm {
				do(s.sends(take, 1))
			}
			s.runs.Store(0)
			do(c.handler)
			do(c.handler)
			if runs := s.runs.Load(); runs != c.runs {
				t.Errorf("%s: %d runs for two messages, want %d", name, runs, c.runs)
			}
			s.wantTaken(taken)
		}
	}, pq, mariaDB)
}

func TestNoShortcutsSendsBeginAlone(t *testing.T) {
	testkit.FullOnly(t)
	eachDriverWithoutHeartbeats(t, func(t *testing.T, d database) {
		d.needCache(t)
		trips := func(c inbox.Config) int {
			d, proxy := d.proxied(t)
			s := d.open(t, c)
			s.warm(take, 1)

			before := proxy.RoundTrips()
			s.process(s.sends(take, 1))
			return int(proxy.RoundTrips() - before)
		}

		want := map[string][2]int{pq: {3, 5}, stdlib: {4, 5}, native: {3, 4}, mariaDB: {3, 8}}[d.driver]
		if got := [2]int{trips(inbox.Config{}), trips(inbox.Config{NoShortcuts: true})}; got != want {
			t.Errorf("round trips with and without shortcuts: %d, want %d", got, want)
		}
	}, pq, stdlib, native, mariaDB)
}

func TestAShortcutCommitsOnlyWhatIsWhole(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		d, proxy := d.proxied(t)
		s := d.open(t, inbox.Config{})
		s.warm(take, 1)
		taken := warmUp
		retry := func(name string, class driver.Class, then inbox.Outcome, handler func(ctx context.Context)) {
			t.Helper()
			claim := newClaim()
			out, err := s.do(claim, func(ctx context.Context) error {
				testkit.Must(t, s.sends(take, 1)(ctx))
				handler(ctx)
				return nil
			})
			if out != inbox.Failed || inbox.ClassOf(err) != class {
				t.Errorf("%s: %s, class %s, %v", name, out, inbox.ClassOf(err), err)
			}
			if out, err := s.do(claim, s.sends(take, 1)); out != then {
				t.Errorf("%s: the retry is %s, %v", name, out, err)
			}
			taken++
			s.wantTaken(taken)
		}

		if d.driver == mariaDB { // Sekali refuses that statement if it sees it
			testkit.Exec(t, s.pool, "CREATE PROCEDURE lose_savepoint() RELEASE SAVEPOINT sekali_claim")
		}
		retry("an error that the store does not see", driver.Plain, inbox.Processed, func(ctx context.Context) {
			fails := "UPDATE stock SET n = 1 / (n - n)"
			if d.driver == mariaDB { // as after a deadlock, the savepoint of the claim is gone
				fails = "CALL lose_savepoint()"
			}
			conn := must(s.joined.Conn(ctx))
			defer conn.Close()
			testkit.Must(t, inbox.Raw(ctx, conn, func(raw any) error {
				_, _ = raw.(sqldriver.ExecerContext).ExecContext(ctx, fails, nil)
				return nil
			}))
		})
		commit := "; COMMIT"
		if d.isMySQL {
			commit = "\x03COMMIT" // the start of a query, unlike READ-COMMITTED
		} else if d.driver == mariaDB {
			commit = "/* COMMIT */"
		}
		retry("COMMIT is lost", driver.Unknown, inbox.Processed, func(context.Context) { proxy.LoseRequest(commit, 1) })
		retry("its answer is lost", driver.Unknown, inbox.Duplicate, func(context.Context) { proxy.LoseAnswer(commit, 1) })
	}, pq, stdlib, mariaDB)
}

func TestAShortcutLeavesItsConnectionAsItWas(t *testing.T) {
	testkit.FullOnly(t)
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		query := "SELECT concat_ws(' ', pg_backend_pid(), current_setting('lock_timeout'), now() = statement_timestamp())"
		if d.driver == mariaDB {
			query = "SELECT concat_ws(' ', connection_id(), (" + d.sessionQuery() + "))"
		}
		state := func() (text string) {
			testkit.Must(t, s.pool.QueryRow(query).Scan(&text))
			return text
		}

		before, claim := state(), newClaim()
		s.warm(take, 1)
		for _, result := range []error{errors.New("no"), inbox.Skip, nil, nil} { // the last one is a duplicate
			_, _ = s.do(claim, func(ctx context.Context) error {
				must(must(inbox.Tx(ctx)).QueryContext(ctx, "SELECT * FROM stock")) //nolint:rowserrcheck,sqlclosecheck,unqueryvet // left open
				return result
			})
			if after := state(); after != before {
				t.Errorf("after %v the connection has %q, before %q", result, after, before)
			}
		}
	}, pq, mariaDB)
}

func TestAShortcutDoesNotCommitATransactionThatWasLeftOpen(t *testing.T) {
	testkit.FullOnly(t)
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		s.warm(take, 1)
		testkit.Exec(t, s.pool, "BEGIN; UPDATE stock SET n = 100")
		s.process(s.sends(take, 1))
		s.wantTaken(warmUp + 1)
	}, pq)
}

func TestAShortcutHasTheLevelOfItsConsumer(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.handingOn(t, 2)
		change := func() error {
			err := d.admin.QueryRowContext(t.Context(), "SELECT n FROM stock FOR UPDATE NOWAIT").Scan(new(int))
			if err == nil {
				testkit.Exec(t, d.admin, "UPDATE stock SET n = n + 1")
			}
			return err
		}
		const read = "SELECT n FROM stock WHERE id = $1"

		s.process(func(ctx context.Context) error {
			before := must(s.send(ctx, read, 1))
			if testkit.Must(t, change()); must(s.send(ctx, read, 1)) == before {
				t.Error("the run is not READ COMMITTED")
			}
			return nil
		})
		s.process(s.sends(read+" FOR UPDATE", 1)) // raises the level
		for range 3 {                             // on a connection of the pool, and on one that is handed on
			s.process(func(ctx context.Context) error {
				if must(s.send(ctx, read, 1)); change() == nil {
					t.Error("the run is not SERIALIZABLE")
				}
				return nil
			})
		}
	}, mariaDB)
}
