package transactions

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

var levels = []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable}

func (w *world) rewrite(table string, round int) string {
	kind := []string{"BIGINT", "INT"}[round%2]
	if w.store == mariaDB {
		return "ALTER TABLE " + table + " MODIFY n " + kind + " NOT NULL"
	}
	return "ALTER TABLE " + table + " ALTER n TYPE " + kind
}

func TestATableRewriteUnderLoadLosesNoWrite(t *testing.T) {
	testkit.FullOnly(t)
	r := steps("stock", takeOne)
	r.want = oneLessEach

	for _, level := range levels {
		t.Run(level.String(), func(t *testing.T) {
			each(t, func(t *testing.T, w *world) {
				const rows, rewrites = 200, 4

				w.open(8, level).handle(queue, r).start()
				o, orders := w.create(r, rows, 100), map[int]int{}
				for round := range rewrites {
					before := w.processed.Load()
					for i := range testkit.Size(60, 600) {
						o.Row = i % rows
						orders[o.Row]++
						w.publish(queue, r, o)
					}
					testkit.Until(t, "traffic", func() bool { return w.processed.Load() > before })
					testkit.Exec(t, w.admin, w.rewrite(o.Table, round))
				}

				if w.settle(); w.differences(r, o, orders) > 0 {
					t.Errorf("%d rows have lost a write", w.differences(r, o, orders))
				}
			}, libPQ, pgxNative, mariaDB)
		})
	}
}

// The migration commits after the run's snapshot, and before its first statement.
func TestARunThatCouldNotSeeATableIsRepeated(t *testing.T) {
	const alter = "ALTER TABLE %[1]s ALTER n TYPE BIGINT"
	take := func(ctx context.Context, in *instance, o order) error {
		return in.exec(ctx, fmt.Sprintf(takeOne, o.Table), o.Row)
	}
	ifKnown := func(otherwise error) func(context.Context, *instance, order) error {
		return func(ctx context.Context, in *instance, o order) error {
			var n int
			_ = inbox.Savepoint(ctx, func(ctx context.Context) error { // its rollback releases the table's lock
				n, _ = in.number(ctx, fmt.Sprintf(selectRow, o.Table), o.Row)
				return sql.ErrNoRows
			})
			if n == 0 {
				return otherwise
			}
			return take(ctx, in, o)
		}
	}

	cases := []struct {
		name, migration string
		apply           func(context.Context, *instance, order) error
		runs            int64
	}{
		{"commits", alter, take, 2},
		{"ignores", alter, ifKnown(nil), 2},
		{"skips", alter, ifKnown(inbox.Skip), 2},
		{"rejects", alter, ifKnown(inbox.Permanent(sql.ErrNoRows)), 2},
		{"refilled", "TRUNCATE %[1]s; INSERT INTO %[1]s VALUES (0, 5)", take, 2},
		{"swapped", "CREATE TABLE new_%[1]s AS TABLE %[1]s; ALTER TABLE %[1]s RENAME TO old_%[1]s; " +
			"ALTER TABLE new_%[1]s RENAME TO %[1]s", take, 2},
		{"recreated", "DROP TABLE %[1]s CASCADE; CREATE TABLE %[1]s AS SELECT 0 AS k, 5 AS n", take, 2},
		{"function", alter, func(ctx context.Context, in *instance, o order) error {
			return in.exec(ctx, "SELECT take(?)", o.Table)
		}, 2},
		{"queued", alter, func(ctx context.Context, in *instance, o order) error {
			if in.store != pgxNative {
				return take(ctx, in, o)
			}
			return pgxinbox.Queue(ctx, in.bind(fmt.Sprintf(takeOne, o.Table)), o.Row)
		}, 2},
		{"unrelated", "TRUNCATE other -- %s", take, 1},
		{"extended", "ALTER TABLE %s ADD note TEXT", take, 1},
	}

	each(t, func(t *testing.T, w *world) {
		testkit.Exec(t, w.admin, "CREATE TABLE other (n INT)", `CREATE FUNCTION take(name TEXT) RETURNS void LANGUAGE plpgsql AS $$
			BEGIN EXECUTE format('UPDATE %I SET n = n - 1', name); END $$`)

		in := w.open(1, sql.LevelRepeatableRead)
		all := make([]repository, len(cases))
		for i, c := range cases {
			var migrated atomic.Bool
			all[i] = repository{c.name, true, true, func(ctx context.Context, in *instance, o order) error {
				if !migrated.Swap(true) {
					if _, err := w.admin.Exec(fmt.Sprintf(c.migration, o.Table)); err != nil {
						return err
					}
				}
				return c.apply(ctx, in, o)
			}, oneLessEach}
		}
		in.handle(queue, all...).start()

		for i, r := range all {
			o, before := w.create(r, 1, 5), w.runs.Load()
			w.publish(queue, r, o)
			w.settle()
			if runs := w.runs.Load() - before; w.differences(r, o, map[int]int{0: 1}) > 0 || runs != cases[i].runs {
				t.Errorf("%s: %d runs, want %d; rows that differ: %d", r.name, runs, cases[i].runs, w.differences(r, o, map[int]int{0: 1}))
			}
		}

		o := w.create(writeBack, 1, 5)
		err := in.InTx(t.Context(), func(ctx context.Context) error {
			testkit.Exec(t, w.admin, fmt.Sprintf(alter, o.Table))
			return take(ctx, in, o)
		})
		if inbox.ClassOf(err) != driver.Transient || !strings.Contains(err.Error(), o.Table) {
			t.Errorf("InTx returned %v, want a transient error that names the table", err)
		}
	}, libPQ, pgxAdapter, pgxNative)
}
