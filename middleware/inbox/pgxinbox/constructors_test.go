package pgxinbox_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestOnlyTheDefaultModePreparesTheClaimWithEachConstructor(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t) + "&pool_max_conns=1"
	must := func(pool *pgxpool.Pool, err error) *pgxpool.Pool {
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pool
	}

	ctx := t.Context()
	inURL := url + "&default_query_exec_mode=exec"
	inOptions := pgxpool.Options{Connection: pgx.ConnectOptions2{DefaultQueryExecMode: new(pgx.QueryExecModeExec)}}
	inHook, err := pgxpool.ParseConfig(url)
	testkit.Must(t, err)
	inHook.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.DefaultQueryExecMode = pgx.QueryExecModeExec
		return nil
	}

	for name, c := range map[string]struct {
		pool     *pgxpool.Pool
		prepares bool
	}{
		"New":                    {must(pgxpool.New(ctx, url)), true},
		"New2":                   {must(pgxpool.New2(ctx, url, pgxpool.Options{})), true},
		"New2 with a URL's mode": {must(pgxpool.New2(ctx, inURL, pgxpool.Options{})), false},
		"New2 with an option":    {must(pgxpool.New2(ctx, url, inOptions)), false},
		"BeforeConnect":          {must(pgxpool.NewWithConfig(ctx, inHook)), false},
	} {
		t.Run(name, func(t *testing.T) {
			migrate(t, c.pool, pgxinbox.Config{})
			box := openOn(t, c.pool, pgxinbox.Config{})
			testkit.Must(t, box.Register(ctx, inbox.Consumer{Name: "stock", Service: "shop"}))

			var prepared bool
			_, err := box.Do(ctx, inbox.Claim{Consumer: "stock", Key: name}, func(ctx context.Context) error {
				tx, err := pgxinbox.Tx(ctx)
				if err != nil {
					return err
				}
				const query = "SELECT count(*) > 0 FROM pg_prepared_statements WHERE statement LIKE $1"
				return tx.QueryRow(ctx, query, "%INSERT INTO%processed_messages%RETURNING%").Scan(&prepared)
			})
			testkit.Must(t, err)
			if prepared != c.prepares {
				t.Errorf("the claim is prepared: %t, want %t", prepared, c.prepares)
			}
		})
	}
}
