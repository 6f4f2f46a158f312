package collect

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// StoreNow implements letter.Store. A consumer that holds lanes needs the letter's ID before it acknowledges the message,
// so it cannot wait for a collector.
func (l *Intake) StoreNow(ctx context.Context, msg *message.Message) (id int64, err error) {
	d, err := dead.ReadDeath(msg, "", "")
	if err != nil {
		return 0, broker.Refused.Errorf("store the dead letter: %w", err)
	}

	done, err := l.storeAndJudge(ctx, d)
	switch {
	case err != nil && l.refuses(ctx, d, err):
		return 0, broker.Refused.Errorf("store the dead letter: %w", err)
	case err != nil: // the next try merges its copy into the letter
		return 0, broker.NotSent.Errorf("store the dead letter: %w", err)
	case done:
		return 0, nil
	}

	return d.ID, nil
}

// storeAndJudge reports whether the letter's key has been processed, as when it is a conflict, or a late copy of an edited
// letter. Its lane then lacks no event.
func (l *Intake) storeAndJudge(ctx context.Context, d *dead.Death) (done bool, err error) {
	all, err := l.Consumers(ctx)
	if err != nil {
		return false, err
	}
	if err := dead.Assign(ctx, all, d); err != nil {
		return false, err
	}
	if err := l.store(ctx, d); err != nil {
		return false, err
	}

	stored, err := l.Page(ctx, store.WithHeaders, " WHERE id = ?", []any{d.ID})
	if err != nil || len(stored) == 0 {
		return false, err
	}
	judged, err := verdict.Judgements(ctx, l.Table, stored)
	if err != nil {
		return false, fmt.Errorf("look for its claim: %w", err)
	}
	found := judged[0].Verdict

	return found == verdict.Processed || found == verdict.Conflict, nil
}

// HasHold implements letter.Holds.Has. A hold is always in the database of its letter.
func (l *Intake) HasHold(ctx context.Context, lane string, id int64) (held bool, err error) {
	if exists, err := queued.Beside(ctx, l.DB); !exists {
		return false, err
	}
	err = l.Read(ctx, func(q *store.Tx) { held = queued.WaitsFor(q.Tx, lane, id) })

	return held, err
}
