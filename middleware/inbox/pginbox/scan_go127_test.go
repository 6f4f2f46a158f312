//go:build go1.27

package pginbox_test

import (
	"context"
	"database/sql"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// scanned has destinations that only pgx knows, beside ordinary ones.
type scanned struct {
	Tags, None []string
	Grid       [][]int32
	Pointer    *[]int64
	Range      pgtype.Range[int32]
	Address    struct{ City string }
	Counts     map[string]int
	Day        day
	Name       sql.NullString
	Raw        []byte
	At         time.Time
}

// day is scanned from a value that package sql gets as a time.Time.
type day struct{ Date pgtype.Date }

func (d *day) ScanDate(v pgtype.Date) error {
	d.Date = v
	return nil
}

func scanAll(ctx context.Context, db *sql.DB) (all []scanned, err error) {
	rows, err := db.QueryContext(ctx, `SELECT ARRAY['a,b', 'c"' || n], NULL::text[], '{{1,2},{3,4}}'::int[], ARRAY[n]::bigint[],
		int4range(1, 9), '{"City": "Graz"}'::jsonb, '{"lamp": 2}'::json, DATE '2024-03-01', 'ann', '\x00ff'::bytea, to_timestamp(n)
		FROM generate_series(1, 3) n`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	for rows.Next() {
		var s scanned
		err := rows.Scan(&s.Tags, &s.None, &s.Grid, &s.Pointer, &s.Range, &s.Address, &s.Counts, &s.Day, &s.Name, &s.Raw, &s.At)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, rows.Err()
}

func TestTheJoiningPoolScansAsPgxDoes(t *testing.T) {
	t.Parallel()
	db := open(t, "pgx", testkit.NewPostgresDatabase(t))
	box := boxIn(t, db, pginbox.Config{})
	want, err := scanAll(t.Context(), db)
	if err != nil || len(want) != 3 {
		t.Fatal(want, err)
	}

	for _, buffer := range []int{0, 1} { // with 1, all rows but the first are streamed
		joined, err := box.DB(inbox.DBConfig{Lenient: true, MaxBuffer: buffer})
		if err != nil {
			t.Fatal(err)
		}
		defer joined.Close()

		compare := func(ctx context.Context) error {
			if got, err := scanAll(ctx, joined); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v: %v", got, want, err)
			}
			// pgx itself could convert this, but it leaves scalars to package sql.
			if joined.QueryRowContext(ctx, "SELECT INTERVAL '1 hour'").Scan(new(time.Duration)) == nil {
				t.Error("scanned what the plain pool refuses")
			}
			return nil
		}
		if err := errors.Join(compare(t.Context()), box.InTx(t.Context(), compare)); err != nil {
			t.Error(err)
		}
	}
}
