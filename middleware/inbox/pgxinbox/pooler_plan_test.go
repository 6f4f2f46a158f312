package pgxinbox_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// With max_prepared_statements, PgBouncer keeps a statement on its server connections for all clients. Without it, the test
// does the same with PREPARE.
func TestBehindPgBouncerRunsRecoverFromAnAddedColumn(t *testing.T) {
	t.Parallel()
	config := inbox.Config{Service: "shop", Logger: slog.New(slog.DiscardHandler)}
	type execFunc = func(ctx context.Context, query string) error

	for name, open := range map[string]func(*testing.T, *pgxpool.Pool) (*inbox.Inbox, execFunc, error){
		"pgxinbox": func(t *testing.T, pool *pgxpool.Pool) (*inbox.Inbox, execFunc, error) {
			box, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: config})
			return box, func(ctx context.Context, query string) error {
				tx, err := pgxinbox.Tx(ctx)
				if err != nil {
					return err
				}
				rows, _ := tx.Query(ctx, query)
				_, err = pgx.CollectRows(rows, pgx.RowToMap)
				return err
			}, err
		},
		"pginbox": func(t *testing.T, pool *pgxpool.Pool) (*inbox.Inbox, execFunc, error) {
			db := stdlib.OpenDB(*pool.Config().ConnConfig)
			t.Cleanup(func() { _ = db.Close() })
			db.SetMaxIdleConns(4)
			box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: config})
			return box, func(ctx context.Context, query string) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				rows, err := tx.QueryContext(ctx, query)
				if err != nil {
					return err
				}
				return rows.Close()
			}, err
		},
	} {
		t.Run(name, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			database := testkit.NewPostgresDatabase(t)
			admin := pooled(t, database, "simple_protocol")
			must(pgxinbox.Migrate(t.Context(), admin, pgxinbox.Config{}))
			_, err := admin.Exec(t.Context(), "CREATE TABLE orders AS SELECT 1 AS id, 'lamp' AS item")
			must(err)

			const all = "SELECT * FROM orders" //nolint:unqueryvet // that is what fails
			box, exec, err := open(t, pooled(t, database, "cache_statement"))
			read := func(ctx context.Context) error { return exec(ctx, all) }
			if err != nil {
				box, exec, err = open(t, pooled(t, database, "simple_protocol"))
				read = func(ctx context.Context) error {
					prepare := "DO $$ BEGIN PREPARE orders AS " + all + "; EXCEPTION WHEN duplicate_prepared_statement THEN END $$" //nolint:unqueryvet // its columns must change
					return cmp.Or(exec(ctx, prepare), exec(ctx, "EXECUTE orders"))
				}
			}
			must(err)

			// Two runs at once use two connections on both sides of PgBouncer.
			failures := func(rounds int) (failed []error) {
				for range rounds {
					var both sync.WaitGroup
					var errs [2]error
					both.Add(len(errs))
					run := func(i int) {
						errs[i] = box.InTx(t.Context(), func(ctx context.Context) error {
							both.Done()
							both.Wait()
							return read(ctx)
						})
					}
					var other sync.WaitGroup
					other.Go(func() { run(1) })
					run(0)
					other.Wait()
					failed = append(failed, slices.DeleteFunc(errs[:], func(err error) bool { return err == nil })...)
				}
				return failed
			}
			must(errors.Join(failures(1)...))
			_, err = admin.Exec(t.Context(), "ALTER TABLE orders ADD COLUMN note text")
			must(err)

			for _, err := range failures(4) {
				if private.Of(box).Class(err) != driver.Transient {
					t.Errorf("class %s: %v", private.Of(box).Class(err), err)
				}
			}
			if failed := failures(3); len(failed) > 0 {
				t.Errorf("%d of 6 later runs still fail: %v", len(failed), failed[0])
			}
		})
	}
}
