package pgxinbox_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// BenchmarkDo measures a message with one UPDATE, and the same by hand: BEGIN and the claim in one
// batch, UPDATE, COMMIT.
func BenchmarkDo(b *testing.B) {
	const update = "UPDATE accounts SET n = n + $1 WHERE id = $2"
	pool := connect(b, testkit.NewPostgresDatabase(b), modes[0], 1)
	migrate(b, pool, pgxinbox.Config{})
	box := openOn(b, pool, pgxinbox.Config{})
	if err := box.Register(b.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		b.Fatal(err)
	}
	if _, err := pool.Exec(b.Context(), "CREATE TABLE accounts (id INT PRIMARY KEY, n INT); INSERT INTO accounts VALUES (1, 0)"); err != nil {
		b.Fatal(err)
	}
	n := 0
	b.Run("by hand", func(b *testing.B) {
		b.ReportAllocs()
		ctx := b.Context()
		for b.Loop() {
			n++
			conn, err := pool.Acquire(ctx)
			if err != nil {
				b.Fatal(err)
			}
			var batch pgx.Batch
			batch.BeginTx(pgx.TxOptions{})
			batch.Queue("INSERT INTO processed_messages (consumer_name, message_key) VALUES ($1, $2) ON CONFLICT DO NOTHING", "hand", fmt.Sprint(n))
			results := conn.SendBatch(ctx, &batch)
			tx := results.Tx()
			if err := results.Close(); err != nil {
				b.Fatal(err)
			}
			if _, err := tx.Exec(ctx, update, 1, 1); err != nil {
				b.Fatal(err)
			}
			if err := tx.Commit(ctx); err != nil {
				b.Fatal(err)
			}
			conn.Release()
		}
	})
	b.Run("claimed", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			n++
			out, err := box.Do(b.Context(), inbox.Claim{Consumer: "c", Key: fmt.Sprint(n)}, func(ctx context.Context) error {
				tx, err := pgxinbox.Tx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.Exec(ctx, update, 1, 1)
				return err
			})
			if out != inbox.Processed {
				b.Fatal(out, err)
			}
		}
	})
	b.Run("duplicate", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if out, err := box.Do(b.Context(), inbox.Claim{Consumer: "c", Key: fmt.Sprint(n)}, none); out != inbox.Duplicate {
				b.Fatal(out, err)
			}
		}
	})
}

func none(context.Context) error { return nil }
