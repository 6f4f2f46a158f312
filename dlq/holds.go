package dlq

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// storeNow implements letter.Store. A consumer that holds lanes needs the letter's ID before it acknowledges the message,
// so it cannot wait for a collector.
func (l *Letters) storeNow(ctx context.Context, dead *message.Message) (id int64, err error) {
	d, err := readDeath(dead, "", "")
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
func (l *Letters) storeAndJudge(ctx context.Context, d *death) (done bool, err error) {
	all, err := l.consumers(ctx)
	if err != nil {
		return false, err
	}
	if err := assign(ctx, all, d); err != nil {
		return false, err
	}
	if err := l.store(ctx, d); err != nil {
		return false, err
	}

	stored, err := l.page(ctx, withHeaders, " WHERE id = ?", []any{d.ID})
	if err != nil || len(stored) == 0 {
		return false, err
	}
	judged, err := l.judge(ctx, stored)
	if err != nil {
		return false, fmt.Errorf("look for its claim: %w", err)
	}
	verdict := judged[0].Verdict

	return verdict == Processed || verdict == Conflict, nil
}

// hasHold implements letter.Holds.Has. A hold is always in the database of its letter.
func (l *Letters) hasHold(ctx context.Context, lane string, id int64) (held bool, err error) {
	if exists, err := queued.Beside(ctx, l.db); !exists {
		return false, err
	}
	err = l.read(ctx, func(q *tx) { held = queued.WaitsFor(q.Tx, lane, id) })

	return held, err
}
