package main

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The effect of one message, and that of a batch.
const (
	update    = "UPDATE effects SET n = n + 1 WHERE id = $1"
	updateAll = "UPDATE effects SET n = effects.n + v.n FROM unnest($1::bigint[], $2::bigint[]) v(id, n) WHERE effects.id = v.id"
)

// record is the second statement of a handler that has two.
const record = "INSERT INTO movements (effect) VALUES ($1)"

// failing says that one message in so many fails for good. With 0, none does.
type failing int

func (f failing) hits(n int) bool { return f > 0 && n%int(f) == int(f)/2 }

// wanted is what check compares the effects with.
func (f failing) wanted(n int) (least, most int) {
	if f.hits(n) {
		return 0, 0
	}
	return 1, 1
}

var errBad = inbox.Permanent(errors.New("bad message"))

// applyAll is the handler of a batch: one statement, in the order of the rows.
func applyAll(ctx context.Context, write repository, all []event, fails failing, names bool) error {
	sums, failed := make(map[int64]int64, len(all)), inbox.Failures{}
	for i, e := range all {
		sums[int64(e.N)]++
		if !fails.hits(e.N) {
			continue
		}
		if !names {
			return errBad
		}
		failed[i] = errBad
	}
	if len(failed) > 0 {
		return failed
	}

	ids, amounts := inOrder(sums)
	return write(ctx, updateAll, ids, amounts)
}

// inOrder returns the arguments of updateAll.
func inOrder(sums map[int64]int64) (ids, amounts []int64) {
	ids = slices.Sorted(maps.Keys(sums))
	amounts = make([]int64, len(ids))
	for i, id := range ids {
		amounts[i] = sums[id]
	}
	return ids, amounts
}
