package system

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

type pagedRow struct {
	id int
	at time.Time
}

func (r pagedRow) time() time.Time { return r.at }

func TestPagesShowEachRowOnceWhileNewRowsArrive(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 21))
	for range 300 {
		var rows []pagedRow // the newest first; many have the same time
		clock := time.Unix(1<<30, 0)
		add := func(step int) {
			clock = clock.Add(time.Duration(step) * time.Microsecond)
			rows = slices.Insert(rows, 0, pagedRow{len(rows), clock})
		}
		newest := func(_ context.Context, limit int) ([]pagedRow, []Unknown) { return first(rows, limit), nil }
		for range random.IntN(40) {
			add(random.IntN(3) / 2)
		}

		want := slices.Clone(rows)
		limit := 1 + random.IntN(8)
		var got []pagedRow
		for after := ""; ; add(1) {
			page, err := pageAfter(t.Context(), newest, pagedRow.time, after, limit)
			if err != nil || len(page.Rows) > limit {
				t.Fatalf("after %q: %d rows, %v", after, len(page.Rows), err)
			}
			got = append(got, page.Rows...)
			after = page.Next
			if after == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("pages of %d: got %v, want %v", limit, got, want)
		}
	}
}

func TestAMistypedPositionIsRefused(t *testing.T) {
	for _, after := range []string{"7", "yesterday", "7-0", "7--1", "7-1x"} {
		if _, err := pageAfter(t.Context(), nil, pagedRow.time, after, 1); !errors.Is(err, ErrPosition) {
			t.Errorf("%q: %v", after, err)
		}
	}
}
