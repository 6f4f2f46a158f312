package dlq

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// Erase deletes the letters with this key and those that its message caused, in every state, with their history and
// their originals. The key can be in its original or its stored form. Claims stay, so a message that was
// processed does not run again, and so do the hashes by which copies of an edited or rekeyed letter are recognised.
// A message in a queue is not changed: if it dies, it is collected again.
// Package dlq/erase covers outboxes and calls, too.
func (l *Letters) Erase(ctx context.Context, key string, n Note) (deleted int64, err error) {
	defer explainf(&err, "erase letters")
	if key == "" {
		return 0, ErrNoFilter
	}
	if err := checkNote(n); err != nil {
		return 0, err
	}
	list := &action{what: "erase", note: n, detail: Filter{Key: key}.String()}

	var found []*Letter
	for r, err := range l.Related(ctx, key) {
		if err != nil {
			return 0, err
		}
		if r.Own || r.Caused {
			found = append(found, &Letter{ID: r.Letter.ID})
		}
	}

	for page := range slices.Chunk(found, pageSize) {
		var erased []int64
		line := list.id
		err = l.write(ctx, func(q *tx) error {
			erased = nil
			locked, live := q.lock(page), q.liveRuns()
			for _, letter := range locked {
				if letter.State == Sending && live[letter.Run] {
					return letter.busy()
				}
				erased = append(erased, letter.ID)
			}
			if len(erased) > 0 {
				if err := q.unquote(erased); err != nil {
					return err
				}
				l.delete(q, erased)
				line = q.act(list, int64(len(erased)))
			}
			return nil
		})
		if err != nil {
			return deleted, err
		}
		list.id = line
		deleted += int64(len(erased))
	}
	return deleted, nil
}

// unquote removes the handler's error from the paused ramps that sent one of the letters.
func (q *tx) unquote(ids []int64) error {
	const sentThem = " WHERE state = ? AND id IN (SELECT run_id FROM sekali_dead_letter_events WHERE letter_id IN ?)"
	for _, r := range q.runs(sentThem+" ORDER BY id FOR UPDATE", Paused, ids) {
		r.run.Reason = errortext.RunReason(r.run.Reason).WithoutQuote()
		if err := r.save(q); err != nil {
			return err
		}
	}

	return nil
}

// busy says that a run is sending the letter.
func (l *Letter) busy() error {
	return fmt.Errorf("letter %d is being sent by run %s: wait for it, or cancel it", l.ID, l.Run)
}

// liveRuns returns the runs that have a process. Read them after locking letters, because a run reserves its
// queues first.
func (q *tx) liveRuns() map[string]bool {
	live := make(map[string]bool)
	q.Each(func(scan func(...any)) {
		var run string
		scan(&run)
		live[run] = true
	}, "SELECT DISTINCT run_id FROM sekali_run_leases WHERE until > now()")
	return live
}

// delete removes letters with everything that belongs to them, except their identities.
func (l *Letters) delete(q *tx, ids []int64) {
	if l.identities {
		l.recordBeforeDelete(q, ids)
	}
	if l.links {
		q.Exec("DELETE FROM sekali_letter_links WHERE letter_id IN ?", ids)
	}
	q.Exec("DELETE FROM sekali_dead_letter_events WHERE letter_id IN ?", ids)
	q.Exec("DELETE FROM sekali_letter_originals WHERE letter_id IN ?", ids)
	q.Exec("DELETE FROM sekali_dead_letters WHERE id IN ?", ids)
}
