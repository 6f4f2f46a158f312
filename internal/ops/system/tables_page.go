package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Page is a part of a list whose rows come from several tables, the newest first.
type Page[T any] struct {
	Rows   []T
	Next   string // the position after Rows, or "" if they are the last
	Unread []Unknown
}

// ErrPosition means that a position is not the Next of a Page.
var ErrPosition = errors.New("it is not a position in this list: give what the last page has printed")

// ActionsAfter returns a page of Actions. The first page is after "".
func (s *System) ActionsAfter(ctx context.Context, after string, limit int) (Page[Action], error) {
	return pageAfter(ctx, s.Actions, func(a Action) time.Time { return a.At }, after, limit)
}

// RunsAfter returns a page of Runs. The first page is after "".
func (s *System) RunsAfter(ctx context.Context, after string, limit int) (Page[Run], error) {
	return pageAfter(ctx, s.Runs, func(r Run) time.Time { return r.BegunAt }, after, limit)
}

// position is the time of the last row that was shown, and how many rows of that time were shown. Unlike an offset,
// it stays right while new rows arrive.
type position struct {
	micros int64
	shown  int
}

func (p position) String() string { return fmt.Sprintf("%d-%d", p.micros, p.shown) }

// pageAfter cuts a page out of the newest rows. Stores can only list from their newest row on, so it reads twice as many
// until they reach beyond the page.
func pageAfter[T any](
	ctx context.Context, newest func(context.Context, int) ([]T, []Unknown), at func(T) time.Time, after string, limit int,
) (Page[T], error) {
	var from position
	if after != "" {
		_, err := fmt.Sscanf(after, "%d-%d", &from.micros, &from.shown)
		if err != nil || from.String() != after || from.shown < 1 {
			return Page[T]{}, ErrPosition
		}
	}
	limit = cmp.Or(max(limit, 0), defaultLimit)

	// firstAt returns the index of the first row that is not newer than a time.
	firstAt := func(rows []T, micros int64) int {
		i, _ := slices.BinarySearchFunc(rows, micros, func(row T, micros int64) int {
			return cmp.Compare(micros, at(row).UnixMicro())
		})
		return i
	}

	for size := min(limit, maxPage) + 1; ; size *= 2 {
		rows, unread := newest(ctx, size)
		start := 0
		if after != "" {
			start = min(firstAt(rows, from.micros)+min(from.shown, len(rows)), len(rows))
		}

		if len(rows)-start > limit {
			end := start + limit
			last := at(rows[end-1]).UnixMicro()
			next := position{micros: last, shown: end - firstAt(rows, last)}
			return Page[T]{Rows: rows[start:end], Next: next.String(), Unread: unread}, nil
		}
		if len(rows) < size {
			return Page[T]{Rows: rows[start:], Unread: unread}, nil
		}
	}
}

// maxPage limits the first read, so that no limit overflows.
const maxPage = 1 << 20
