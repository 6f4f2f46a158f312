package dlq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Park sets letters aside: no redrive takes them. It takes letters that are Waiting or Sending,
// and returns how many it changed.
func (l *Letters) Park(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	defer explainf(&err, "park letters")
	return l.change(ctx, "parked", Parked, []State{Waiting, Sending}, f, n)
}

// Discard gives letters up that are Waiting, Parked or Sending. They can be read and reopened
// until Retain deletes them.
func (l *Letters) Discard(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	defer explainf(&err, "discard letters")
	return l.change(ctx, "discarded", Discarded, []State{Waiting, Parked, Sending}, f, n)
}

// Reopen lets letters wait again that are Parked or Discarded. Those in other states must be
// named in Filter.States. Their Redrives begin at 0.
func (l *Letters) Reopen(ctx context.Context, f Filter, n Note) (changed int64, err error) {
	defer explainf(&err, "reopen letters")
	from := []State{Parked, Discarded}
	if len(f.States) > 0 {
		from = []State{Parked, Discarded, Resolved, Sent, Sending}
	}
	return l.change(ctx, "reopened", Waiting, from, f, n)
}

// ErrNoNote means that a change needs a Note.
var ErrNoNote = errors.New("say who makes this change, and why")

func checkNote(n Note) error {
	if strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return ErrNoNote
	}
	return nil
}

func (l *Letters) change(ctx context.Context, what string, to State, from []State, f Filter, n Note) (changed int64, err error) {
	if err := errors.Join(f.checkChoice(), checkNote(n)); err != nil {
		return 0, err
	}
	for _, s := range f.States {
		if !slices.Contains(from, s) {
			return 0, fmt.Errorf("letters that are %s cannot be %s: only those that are %v", s, what, from)
		}
	}
	action := &action{what: what, note: n, detail: f.String()}
	if len(f.States) == 0 {
		f.States = from
	}
	for page, err := range l.pages(ctx, f, OldestFirst) {
		if err != nil {
			return changed, err
		}
		if f.Limit > 0 {
			page = page[:min(len(page), f.Limit-int(changed))]
		}
		done, err := l.changePage(ctx, page, action, Event{What: what, State: to, Who: n.Who, Why: n.Why})
		if changed += done; err != nil || f.Limit > 0 && int(changed) >= f.Limit {
			return changed, err
		}
	}
	return changed, nil
}

// changePage changes the letters that are still as they were read.
func (l *Letters) changePage(ctx context.Context, page []*Letter, a *action, e Event) (changed int64, err error) {
	id := a.id
	err = l.write(ctx, func(q *tx) error {
		locked := q.lock(page)
		senders := l.senders(q)
		changed, id = 0, a.id
		var ids []int64
		var queues []string // of these letters
		var events []Event
		for _, letter := range page {
			is := locked[letter.ID]
			if is == nil {
				continue
			}
			if err := senders.checkIdle(is); err != nil {
				return err
			}
			if letter.changed(is) || is.MergedInto != 0 {
				continue
			}
			if is.State == Sending && is.Key == "" && is.sentKey == "" { // its run would count it as sent
				q.update(is.ID, []field{{"run_id", ""}})
			}
			e := e
			e.Letter = is.ID
			if e.State != Waiting {
				ids = append(ids, is.ID)
				queues = append(queues, is.Queue)
			} else if merged := q.wait(is.ID, is.claimIdentity(), []field{{"redrives", 0}}); merged != 0 {
				e.What, e.State, e.Text = "merged", Resolved, mergedText(merged)
			}
			events = append(events, e)
			changed++
		}
		q.close(e.State, ids)
		q.log(events...)
		if changed > 0 {
			id = q.act(a, changed)
		}
		return q.endOvertakenRuns(queues)
	})
	if err == nil {
		a.id = id
	}
	return changed, err
}
