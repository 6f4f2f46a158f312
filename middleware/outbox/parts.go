package outbox

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// sendRows sends a page of one table in parts, each of which ends with the first message of a topic. That is rule 1 of
// routes.go. After a failure, it leaves the remaining parts for the next page.
func (r *relay) sendRows(ctx context.Context, page []*row) error {
	if len(page) == 0 {
		return nil
	}

	source, began := page[0].source, time.Now()
	begun, cancel := lasting(ctx)
	defer cancel()
	page, err := r.withhold(begun, page)
	if err != nil {
		return err
	}

	source.limit = min(2*source.limit, pageRows) // send makes it smaller if the broker is slow

	for {
		page, err = r.withoutParked(begun, source, page)
		if err != nil || len(page) == 0 {
			return err
		}

		size := slices.IndexFunc(page, r.routes.isFirstOfTopic) + 1
		if size == 0 {
			size = len(page)
		}
		part, err := source.loaded(begun, page[:size])
		if err != nil {
			return fmt.Errorf("read messages: %w", err)
		}

		r.hasLeftRows = false
		err = r.dispatch(ctx, part)
		isIncomplete := err != nil || r.hasLeftRows || len(part) < size
		page = page[size:]
		if len(page) == 0 {
			return err
		}
		if isIncomplete || ctx.Err() != nil || time.Since(began) > leaseTime/3 {
			source.leave(page[0])
			return err
		}
	}
}

// withoutParked returns the rows of a page that need not wait behind parked rows. It parks the others, unless they are parked.
func (r *relay) withoutParked(ctx context.Context, source *table, page []*row) (rest []*row, err error) {
	if len(r.routes.parked) == 0 {
		return page, nil
	}
	if source == &r.parked {
		return slices.DeleteFunc(page, func(row *row) bool { return r.routes.isUnrouted(row.topic) }), nil
	}

	now := time.Now()
	hasOlderTurn := len(r.sendableTopics(now)) > 0

	var toPark []*row
	for _, row := range page {
		if !r.routes.mustPark(row, hasOlderTurn) {
			rest = append(rest, row)
			continue
		}

		getsTurn := !r.routes.isUnrouted(row.topic) && !r.parked.isPaused(row.topic, now)
		if getsTurn && !hasOlderTurn && len(rest) > 0 { // the older rows must leave first
			source.leave(row)
			break
		}
		hasOlderTurn = hasOlderTurn || getsTurn
		toPark = append(toPark, row)
	}

	return rest, r.park(ctx, toPark)
}
