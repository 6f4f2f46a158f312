package pginbox_test

import (
	"database/sql"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// BenchmarkDo measures a message with one UPDATE, and the same UPDATE in a
// transaction without a claim.
func BenchmarkDo(b *testing.B) {
	const update = `UPDATE accounts SET n = n + 1 WHERE id = 1`
	for _, name := range drivers {
		url := testkit.NewPostgresDatabase(b)
		db := open(b, name, url)
		if _, err := db.Exec(`CREATE TABLE accounts (id INT PRIMARY KEY, n INT); INSERT INTO accounts VALUES (1, 0)`); err != nil {
			b.Fatal(err)
		}
		box := boxOn(b, name, url, pginbox.Config{})
		b.Run(name+"/without", func(b *testing.B) {
			for b.Loop() {
				tx, err := db.BeginTx(b.Context(), &sql.TxOptions{Isolation: sql.LevelReadCommitted})
				if err != nil {
					b.Fatal(err)
				}
				if _, err := tx.ExecContext(b.Context(), update); err != nil {
					b.Fatal(err)
				}
				if err := tx.Commit(); err != nil {
					b.Fatal(err)
				}
			}
		})
		var n atomic.Int64
		do := func(b *testing.B, key string, want inbox.Outcome) {
			b.Helper()
			out, err := box.Do(b.Context(), claim(key), sqltest.Sends(update))
			if out != want {
				b.Fatalf("%s, %v", out, err)
			}
		}
		b.Run(name+"/claimed", func(b *testing.B) {
			for b.Loop() {
				do(b, fmt.Sprint(n.Add(1)), inbox.Processed)
			}
		})
		b.Run(name+"/duplicate", func(b *testing.B) {
			for b.Loop() {
				do(b, "1", inbox.Duplicate)
			}
		})
	}
}
