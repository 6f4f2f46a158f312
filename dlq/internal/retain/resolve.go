package retain

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
)

// ResolveSent resolves sent letters whose claims prove that they were processed.
func ResolveSent(ctx context.Context, l *store.Table, f query.Filter) error {
	return resolveSentIf(ctx, l, f, proven)
}

func proven(_ *dead.Letter, j verdict.Judgement) (why string, done bool) {
	return j.Why, j.Verdict == verdict.Processed && j.Compared
}

func resolveSentIf(ctx context.Context, l *store.Table, f query.Filter, isDone func(*dead.Letter, verdict.Judgement) (string, bool)) error {
	f.States = []dead.State{dead.Sent}
	for page, err := range query.Pages(ctx, l, f, query.OldestFirst) {
		if err != nil {
			return err
		}
		judged, err := verdict.Judgements(ctx, l, page)
		if err != nil {
			return err
		}
		err = l.Write(ctx, func(q *store.Tx) error {
			locked := q.Lock(page)
			var ids []int64
			var events []store.Event
			for i, letter := range page {
				if why, done := isDone(letter, judged[i]); done && !store.HasChanged(letter, locked[letter.ID]) {
					ids = append(ids, letter.ID)
					events = append(events, store.Event{Letter: letter.ID, What: "resolved", State: dead.Resolved, Run: letter.Run, Text: why})
				}
			}
			q.Close(dead.Resolved, ids)
			q.Log(events...)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// isDone also ends the wait for a letter that was sent without a key. No claim can prove its result, and while it is
// open, all claims of its consumer are kept.
func isDone(c retention.Config, l *dead.Letter, j verdict.Judgement) (why string, done bool) {
	if !verdict.ConsumerFindsKey(&j) {
		return proven(l, j)
	}
	purges := !verdict.GroundsOf(&j).Keyless.Paused() && (c.Only == nil || c.Only(verdict.GroundsOf(&j).Keyless.Consumer))

	return "it was sent without a key, and has not come back", purges && verdict.GroundsOf(&j).At.Sub(l.ChangedAt) > c.Claims
}
