package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// TestRefusedWithTheCommit checks messages that are written together with COMMIT, in all modes of pgx. If
// the database refuses one of them, the claim is not committed either.
func TestRefusedWithTheCommit(t *testing.T) {
	t.Parallel()
	for _, mode := range []pgx.QueryExecMode{
		pgx.QueryExecModeCacheStatement, pgx.QueryExecModeCacheDescribe, pgx.QueryExecModeDescribeExec, pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol,
	} {
		t.Run(mode.String(), func(t *testing.T) {
			t.Parallel()
			config, err := pgxpool.ParseConfig(testkit.NewPostgresDatabase(t))
			testkit.Must(t, err)
			config.ConnConfig.DefaultQueryExecMode = mode
			pool, err := pgxpool.NewWithConfig(t.Context(), config)
			testkit.Must(t, err)
			t.Cleanup(pool.Close)
			testkit.Must(t, pgxinbox.Migrate(t.Context(), pool, pgxinbox.Config{}))
			box, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: inbox.Config{Service: "shop"}})
			testkit.Must(t, err)
			testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer}))
			db := stdlib.OpenDBFromPool(pool)
			t.Cleanup(func() { testkit.Must(t, db.Close()) })
			testkit.Must(t, outbox.Migrate(t.Context(), db))
			out, err := outbox.Open(t.Context(), db, outbox.Config{})
			testkit.Must(t, err)

			written := int64(0)
			handle := func(key string, n int, want driver.Class) {
				t.Helper()
				outcome, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: key}, func(ctx context.Context) error {
					msgs := make([]*message.Message, n)
					for i := range msgs {
						msgs[i] = event(ctx, "", fmt.Sprint(i))
					}
					// Half are queued. The others are as messages that a handler returns.
					err := errors.Join(out.Publish("events", msgs[:n/2]...),
						txn.From(ctx).Closing(func() error { return out.Publish("events", msgs[n/2:]...) }))
					if out.TakeWake() {
						t.Errorf("%s: the relay was woken before the commit", key)
					}
					return err
				})
				if woken := out.TakeWake(); woken != (err == nil) {
					t.Errorf("%s: woken is %t after %v", key, woken, err)
				}
				if outcome == inbox.Processed {
					written += int64(n)
				}
				if (err == nil) != (want == 0) || err != nil && inbox.ClassOf(err) != want {
					t.Errorf("%s: %s, %s: %v", key, outcome, inbox.ClassOf(err), err)
				}
				if err != nil && strings.Count(err.Error(), "SQLSTATE") != 1 {
					t.Errorf("%s: the error says more than one thing: %v", key, err)
				}
				if got, _, err := out.Waiting(t.Context()); got != written || err != nil {
					t.Errorf("%s: %d messages are written, want %d, %v", key, got, written, err)
				}
			}
			handle("first", 1, 0) // finds the database of the outbox
			handle("many", 250, 0)
			for _, step := range []struct {
				ddl  string
				want driver.Class
			}{
				{"ALTER TABLE sekali_outbox ADD CONSTRAINT refuse CHECK (topic <> 'events') NOT VALID", driver.Permanent},
				{"ALTER TABLE sekali_outbox DROP CONSTRAINT refuse, ADD CONSTRAINT refuse CHECK (id < 0) NOT VALID", driver.Config},
				{"ALTER TABLE sekali_outbox DROP CONSTRAINT refuse", 0},
			} {
				_, err := pool.Exec(t.Context(), step.ddl)
				testkit.Must(t, err)
				handle("refused", 101, step.want)
			}
		})
	}
}
