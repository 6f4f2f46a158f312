package queued_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestOneHolderAtATimeHasATurn(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(ctx, pool))
		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)

		orders := queued.NewQueue(db, "rabbitmq", "orders")
		turn := orders.Turn("orders")
		want := func(what string, want bool) func(bool, error) {
			return func(got bool, err error) {
				t.Helper()
				if got != want || err != nil {
					t.Errorf("%s: got %v, %v", what, got, err)
				}
			}
		}

		want("a new turn is taken", false)(turn.IsTaken(ctx))
		want("ada takes it", true)(turn.Take(ctx, "ada", time.Hour))
		want("it is taken", true)(turn.IsTaken(ctx))
		want("bob takes it", false)(turn.Take(ctx, "bob", time.Hour))
		want("bob releases it", false)(turn.Keep(ctx, "bob", 0))
		want("ada keeps it", true)(turn.Keep(ctx, "ada", 2*time.Hour))

		// Two releases that run side by side must find the same row.
		var id string
		testkit.Must(t, pool.QueryRow("SELECT id FROM sekali_turns").Scan(&id))
		if id != "94105f31a379104dbd5b0e0c9d7b887c" {
			t.Errorf("the row has the id %s", id)
		}

		want("bob takes that of another queue", true)(orders.Turn("orders.eu").Take(ctx, "bob", time.Hour))
		want("ada releases it", true)(turn.Keep(ctx, "ada", 0))
		want("a released turn is taken", false)(turn.IsTaken(ctx))
		want("bob takes the released turn", true)(turn.Take(ctx, "bob", time.Hour))
		want("ada still keeps it", false)(turn.Keep(ctx, "ada", time.Hour))

		var holders atomic.Int32
		var rivals sync.WaitGroup
		for i := range 8 {
			rivals.Go(func() {
				has, err := orders.Turn("contested").Take(ctx, fmt.Sprint("rival", i), time.Hour)
				if err != nil {
					t.Error(err)
				}
				if has {
					holders.Add(1)
				}
			})
		}
		rivals.Wait()
		if n := holders.Load(); n != 1 {
			t.Errorf("%d rivals have a new turn", n)
		}
	})
}

func TestARivalForATurnGetsNoErrorAtAHigherDefaultIsolation(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"postgres", "pgx"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			pool := testkit.Pool(t, driver, testkit.NewPostgresDatabase(t)+"&default_transaction_isolation=serializable")
			testkit.Must(t, queued.Tables.Migrate(ctx, pool))
			db, err := queued.Open(ctx, pool)
			testkit.Must(t, err)
			turn := queued.NewQueue(db, "rabbitmq", "orders").Turn("orders")

			// Ada's transaction is open while Bob first inserts the row, and then updates it.
			for _, statement := range []string{
				"INSERT INTO sekali_turns (id, holder, ends_at) VALUES ('94105f31a379104dbd5b0e0c9d7b887c', 'ada', now() + '1 h')",
				"UPDATE sekali_turns SET ends_at = now() + '1 h'",
			} {
				testkit.Exec(t, pool, "UPDATE sekali_turns SET ends_at = now() - interval '1 h'")
				ada, err := pool.BeginTx(ctx, nil)
				testkit.Must(t, err)
				_, err = ada.Exec(statement)
				testkit.Must(t, err)

				var bob sync.WaitGroup
				bob.Go(func() {
					if has, err := turn.Take(ctx, "bob", time.Hour); has || err != nil {
						t.Errorf("beside %.6s, Bob has the turn: %t, %v", statement, has, err)
					}
				})
				testkit.Until(t, "Bob waits for Ada", func() bool {
					const waiting = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
					return testkit.Count(t, pool, waiting) > 0
				})
				testkit.Must(t, ada.Commit())
				bob.Wait()
			}
		})
	}
}
