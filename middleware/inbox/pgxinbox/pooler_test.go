package pgxinbox_test

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// pooled returns a pool behind PgBouncer, in an exec mode of pgx.
func pooled(t *testing.T, database, mode string) *pgxpool.Pool {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), testkit.BehindPgBouncer(t, database, "default_query_exec_mode="+mode))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}

func TestBehindPgBouncerEachModeWorksOrIsRefusedWithTheFix(t *testing.T) {
	testkit.FullOnly(t)
	config := inbox.Config{Service: "shop"}
	for name, open := range map[string]func(*testing.T, *pgxpool.Pool) (*inbox.Inbox, error){
		"pgxinbox": func(t *testing.T, pool *pgxpool.Pool) (*inbox.Inbox, error) {
			return pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: config})
		},
		"pginbox": func(t *testing.T, pool *pgxpool.Pool) (*inbox.Inbox, error) {
			db := stdlib.OpenDB(*pool.Config().ConnConfig)
			t.Cleanup(func() { _ = db.Close() })
			return pginbox.Open(t.Context(), db, pginbox.Config{Config: config})
		},
	} {
		database := testkit.NewPostgresDatabase(t)
		if err := pgxinbox.Migrate(t.Context(), pooled(t, database, "cache_describe"), pgxinbox.Config{}); err != nil {
			t.Fatal(err)
		}

		for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				pool := pooled(t, database, mode)
				box, err := open(t, pool)
				if err != nil { // a PgBouncer with max_prepared_statements serves all modes
					if mode != "cache_statement" || !strings.Contains(err.Error(), "default_query_exec_mode=cache_describe") {
						t.Fatal(err)
					}
					t.Log(err)
					return
				}
				if err := box.Register(t.Context(), inbox.Consumer{Name: "stock"}); err != nil {
					t.Fatal(err)
				}

				claim := inbox.Claim{Consumer: "stock", Key: mode}
				for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
					pool.Reset() // a new connection, to the same server
					if got, err := box.Do(t.Context(), claim, func(context.Context) error { return nil }); got != want {
						t.Fatalf("%s, want %s: %v", got, want, err)
					}
				}
			})
		}
	}
}
