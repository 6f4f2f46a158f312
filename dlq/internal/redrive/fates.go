package redrive

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/retain"
	"github.com/sekali-mq/sekali/dlq/internal/store"
)

// Fates is dlq.Fates.
type Fates struct {
	Processed int64 `json:"processed"` // Processed: their claims prove it.
	Back      int64 `json:"back"`      // Back: they died again.
	Open      int64 `json:"open"`      // Open: there is no result yet, or nothing proves one.
	// Held is the part of Open that waits for its turn at an ordered consumer, or is pending after service.NotYet.
	Held  int64 `json:"held,omitempty"`
	Other int64 `json:"other"` // Other: they were parked, discarded, deleted or sent by another run since.
}

func (f Fates) sum() int64 { return f.Processed + f.Back + f.Open + f.Other }

// Fates implements dlq.Letters.Fates.
func (l *Sender) Fates(ctx context.Context, id string) (f Fates, err error) {
	defer store.Explainf(&err, "find out what became of run %s", id)
	if _, err := l.Run(ctx, id); err != nil {
		return f, err
	}
	if err := retain.ResolveSent(ctx, l.Table, query.Filter{Run: id}); err != nil {
		return f, err
	}
	run, err := l.Run(ctx, id)
	if err == nil && run.Open > 0 {
		run.Held, err = l.heldOfRun(ctx, id)
	}
	return run.Fates, err
}

// count sets the numbers that change after a letter was sent, by the states of the letters now.
func (r *Run) count(q *store.Tx) {
	var f Fates
	var sending int64
	q.Each(func(scan func(...any)) {
		var state dead.State
		var merged bool
		var n int64
		scan(&state, &merged, &n)
		switch {
		case state == dead.Waiting, merged:
			f.Back += n
		case state == dead.Resolved:
			f.Processed += n
		case state == dead.Sent:
			f.Open += n
		case state == dead.Sending:
			sending += n
		default:
			f.Other += n
		}
	}, "SELECT state, CASE WHEN merged_into = 0 THEN 0 ELSE 1 END, count(*) FROM sekali_dead_letters WHERE run_id = ? GROUP BY 1, 2", r.ID)
	if r.State == Running && !r.Stale { // the broker will answer
		f.Open, sending = f.Open+sending, 0
	}
	f.Other += max(0, r.Sent+r.Unconfirmed-f.sum()-sending) // they belong to another run, or are gone
	f.Held = min(r.Held, f.Open)
	r.Fates, r.Sent, r.Unconfirmed = f, f.sum(), sending
}
