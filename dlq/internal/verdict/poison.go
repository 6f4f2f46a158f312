package verdict

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Poisonings returns the letters' poisonings by letter ID. It reads nothing unless a letter has the reason Poisoned.
func Poisonings(ctx context.Context, l *store.Table, letters []*dead.Letter) (map[int64]dead.Poisoning, error) {
	var poisoned []int64
	for _, one := range letters {
		if one.Reason == dead.Poisoned && one.VirtualHost != wire.Application {
			poisoned = append(poisoned, one.ID)
		}
	}

	found := make(map[int64]dead.Poisoning)
	for some := range slices.Chunk(poisoned, store.PageSize) {
		err := l.Read(ctx, func(q *store.Tx) {
			q.Each(func(scan func(...any)) {
				var id int64
				var queue string
				var envelope []byte
				scan(&id, &queue, &envelope)
				found[id] = dead.PoisoningAt(dead.Readable(envelope, nil), queue)
			}, "SELECT id, queue, envelope FROM sekali_dead_letters WHERE id IN ?", some)
		})
		if err != nil {
			return nil, err
		}
	}

	return found, nil
}

// judgeUntimed proves that poisoned letters are New. They do not say when their run had the claim. But it was after the
// consumer's registration, so without any purge since then, a missing claim was never committed. Call it after the lookup.
func judgeUntimed(ctx context.Context, letters []*dead.Letter, judged []Judgement) error {
	neverPurged := make(map[*dead.Registered]bool)
	for i, one := range letters {
		j := &judged[i]
		c := j.grounds.Consumer
		if c == nil || j.Verdict != Unknown || !hadClaimAtUnknownTime(one, c.Consumer) {
			continue
		}
		store, isSQL := c.SQLStore()
		if !isSQL {
			continue
		}

		if _, asked := neverPurged[c]; !asked {
			never, err := store.NeverPurged(ctx, c.Name)
			if err != nil {
				return fmt.Errorf("inbox %q: %w", c.InboxName, err)
			}
			neverPurged[c] = never
		}
		if neverPurged[c] {
			j.Verdict = New
			j.Why = neverProcessed
		}
	}

	return nil
}

// hadClaimAtUnknownTime reports whether only its error shows that a run has inserted the claim that judges the letter.
func hadClaimAtUnknownTime(l *dead.Letter, c inbox.Consumer) bool {
	key, unprocessed := claimOf(l)
	if l.Reason != dead.Poisoned || key == "" || !unprocessed.IsZero() {
		return false
	}
	failed := dead.FailedClaimOf(l.Error)

	return failed.Inserted && failed.Key == key && slices.Contains(dead.Names(c), failed.Consumer)
}
