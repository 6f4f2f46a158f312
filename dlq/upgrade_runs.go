package dlq

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// upgradeRuns fills the details of a page of runs from their columns of format 1. It reports whether it found any.
func (q *tx) upgradeRuns() (found bool) {
	var runs []*runner
	q.Each(func(scan func(...any)) {
		r := &runner{}
		var config, counts, queues []byte
		scan(&r.run.ID, &r.run.State, &r.run.Reason, &r.run.Who, &r.run.Why, &config, &counts, &queues, &r.bound, &r.last)

		if err := r.decodeFormat1(config, counts, queues); err != nil && q.Err == nil {
			q.Err = fmt.Errorf("run %s is damaged, repair or delete its row in sekali_runs: %w", r.run.ID, err)
		}
		runs = append(runs, r)
	}, "SELECT id, state, reason, who, why, config, counts, queues, bound, last_id FROM sekali_runs "+
		"WHERE details = '' LIMIT ?", pageSize)

	for _, r := range runs {
		if r.run.State == Running || r.run.State == Paused {
			r.pinLetters(q)
		}

		b, err := json.Marshal(r.details()) //nolint:musttag // only this package reads it
		if err != nil {
			q.Err = err
		}
		q.Exec("UPDATE sekali_runs SET state = ?, details = ? WHERE id = ?", r.run.State, string(b), r.run.ID)
	}
	return len(runs) > 0
}

// decodeFormat1 reads the JSON columns of a run. The fields that remain have kept their names.
func (r *runner) decodeFormat1(config, counts, queues []byte) error {
	var c struct {
		Counts

		Copies, Held int64 // letters without a key that stayed
	}
	//nolint:musttag // format 1 has Go's names
	err := errors.Join(json.Unmarshal(config, &r.config), json.Unmarshal(counts, &c), json.Unmarshal(queues, &r.run.Queues))

	if keyless := c.Copies + c.Held; keyless > 0 {
		if c.Stayed == nil {
			c.Stayed = make(map[Verdict]int64)
		}
		c.Stayed[Unknown] += keyless
	}

	// Format 1 went on counting a letter as unconfirmed after the resumed run had sent it.
	rest := c.Looked - c.Sent - c.Resolved - c.Parked - c.Failed
	for _, n := range c.Stayed {
		rest -= n
	}
	c.Unconfirmed = max(0, min(c.Unconfirmed, rest))

	r.run.Counts, r.newest = c.Counts, r.last
	return err
}

// pinLetters replaces the conditions that meant something else in format 1 by the ids of the letters that the run
// has left. Otherwise it would skip letters, or send some that no one chose. The letters must not be converted yet.
func (r *runner) pinLetters(q *tx) {
	old, f := r.config.Filter, &r.config.Filter
	if old.Kind == "" && old.Key == "" && old.Run == "" && old.MinAge == 0 && old.MaxAge == 0 {
		return
	}

	f.Key, f.MinAge, f.MaxAge = "", 0, 0
	where, args := f.where(Waiting, Sending)
	if old.Key != "" {
		where, args = where+" AND message_key IN ?", append(args, wire.StoredForms(old.Key))
	}
	if old.MinAge > 0 {
		where, args = where+" AND collected_at <= ?", append(args, -old.MinAge)
	}
	if old.MaxAge > 0 {
		where, args = where+" AND collected_at >= ?", append(args, -old.MaxAge)
	}
	if len(old.IDs) == 0 { // an id would allow sending a possible second delivery
		where += " AND NOT (state = 'waiting' AND copy_of <> 0 AND message_key = '')"
	}

	f.Kind, f.Run, f.IDs = "", "", nil
	q.Each(func(scan func(...any)) {
		var id int64
		scan(&id)
		f.IDs = append(f.IDs, id)
	}, "SELECT id FROM sekali_dead_letters"+where+" AND id > ? AND id <= ? ORDER BY id LIMIT ?",
		append(args, r.last, r.bound, maxIDs+1)...)

	switch {
	case len(f.IDs) == 0:
		*f, r.bound = old, r.last
	case len(f.IDs) > maxIDs:
		*f, r.run.State = old, Cancelled
		r.run.Reason = "cancelled by the upgrade, after which its filter would choose other letters: " +
			"start a new redrive for those that still wait"
	}
}
