package edit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Park implements dlq.Letters.Park.
func (l *Editor) Park(ctx context.Context, f query.Filter, n inbox.Note) (changed int64, err error) {
	defer store.Explainf(&err, "park letters")
	return l.change(ctx, "parked", dead.Parked, []dead.State{dead.Waiting, dead.Sending}, f, n)
}

// Discard implements dlq.Letters.Discard.
func (l *Editor) Discard(ctx context.Context, f query.Filter, n inbox.Note) (changed int64, err error) {
	defer store.Explainf(&err, "discard letters")
	return l.change(ctx, "discarded", dead.Discarded, []dead.State{dead.Waiting, dead.Parked, dead.Sending}, f, n)
}

// Reopen implements dlq.Letters.Reopen.
func (l *Editor) Reopen(ctx context.Context, f query.Filter, n inbox.Note) (changed int64, err error) {
	defer store.Explainf(&err, "reopen letters")
	from := []dead.State{dead.Parked, dead.Discarded}
	if len(f.States) > 0 {
		from = []dead.State{dead.Parked, dead.Discarded, dead.Resolved, dead.Sent, dead.Sending}
	}
	return l.change(ctx, "reopened", dead.Waiting, from, f, n)
}

func (l *Editor) change(ctx context.Context, what string, to dead.State, from []dead.State, f query.Filter, n inbox.Note) (changed int64, err error) {
	if err := errors.Join(query.CheckChoice(f), store.CheckNote(n)); err != nil {
		return 0, err
	}
	for _, s := range f.States {
		if !slices.Contains(from, s) {
			return 0, fmt.Errorf("letters that are %s cannot be %s: only those that are %v", s, what, from)
		}
	}
	action := &store.Action{What: what, Note: n, Detail: f.String()}
	if len(f.States) == 0 {
		f.States = from
	}
	for page, err := range query.Pages(ctx, l.Table, f, query.OldestFirst) {
		if err != nil {
			return changed, err
		}
		if f.Limit > 0 {
			page = page[:min(len(page), f.Limit-int(changed))]
		}
		done, err := l.changePage(ctx, page, action, store.Event{What: what, State: to, Who: n.Who, Why: n.Why})
		if changed += done; err != nil || f.Limit > 0 && int(changed) >= f.Limit {
			return changed, err
		}
	}
	return changed, nil
}

// changePage changes the letters that are still as they were read.
func (l *Editor) changePage(ctx context.Context, page []*dead.Letter, a *store.Action, e store.Event) (changed int64, err error) {
	id := a.Id
	err = l.Write(ctx, func(q *store.Tx) error {
		locked := q.Lock(page)
		senders := redrive.NewSenders(q, l.PublishTimeout)
		changed, id = 0, a.Id
		var ids []int64
		var queues []string // of these letters
		var events []store.Event
		for _, letter := range page {
			is := locked[letter.ID]
			if is == nil {
				continue
			}
			if err := senders.CheckIdle(is); err != nil {
				return err
			}
			if store.HasChanged(letter, is) || is.MergedInto != 0 {
				continue
			}
			if is.State == dead.Sending && is.Key == "" && dead.StoredOf(is).SentKey == "" { // its run would count it as sent
				q.Update(is.ID, []store.Field{store.Set("run_id", "")})
			}
			e := e
			e.Letter = is.ID
			if e.State != dead.Waiting {
				ids = append(ids, is.ID)
				queues = append(queues, is.Queue)
			} else if merged := q.Wait(is.ID, dead.ClaimIdentity(is), []store.Field{store.Set("redrives", 0)}); merged != 0 {
				e.What, e.State, e.Text = "merged", dead.Resolved, store.MergedText(merged)
			}
			events = append(events, e)
			changed++
		}
		q.Close(e.State, ids)
		q.Log(events...)
		if changed > 0 {
			id = q.Act(a, changed)
		}
		return redrive.EndOvertakenRuns(q, queues)
	})
	if err == nil {
		a.Id = id
	}
	return changed, err
}
