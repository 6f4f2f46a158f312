package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// withhold sets aside the events of repeated work whose topics a recovery guards, and returns the rest of the page. Their
// consumers may have the same events under other IDs, which only the recovery can see.
func (r *relay) withhold(ctx context.Context, page []*row) (rest []*row, err error) {
	if !slices.ContainsFunc(page, func(row *row) bool { return outboxrow.NeedsComparison(row.metadata) }) {
		return page, nil
	}

	var guarded []string
	store, err := r.outbox.link.Store(ctx)
	if err == nil {
		guarded, err = store.Marked(ctx, recovery.Guarded)
	}
	if err != nil {
		return nil, fmt.Errorf("read the topics that a recovery guards, in sekali_receipts: %w", err)
	}

	var withheld []*row
	for _, row := range page {
		if wire.Subscribed(guarded).MayRead(decode(row.topic)) && outboxrow.NeedsComparison(row.metadata) && encoded(row.eventID) {
			withheld = append(withheld, row)
		} else {
			rest = append(rest, row)
		}
	}
	if len(withheld) == 0 {
		return rest, nil
	}

	r.withheld = true
	return rest, withheld[0].source.withhold(ctx, withheld)
}

// withhold marks the rows as it moves them, so that the relay sends them when they return.
func (t *table) withhold(ctx context.Context, rows []*row) error {
	marked := recovery.AppendedMetadata(t.db, outboxrow.WasWithheld+"=1")
	names := movedColumns + ", created_at"
	condition, _ := t.matching(rows)

	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO sekali_outbox_aside (" + names + ", refused_at, reason) SELECT " +
			strings.Replace(names, "metadata", marked, 1) + ", now(), '" + outboxrow.WithheldReason +
			"' FROM " + t.name + " WHERE " + condition + " ORDER BY id")
		q.Exec(t.deletion(condition))
		return nil
	})
}
