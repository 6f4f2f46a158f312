package redrive

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// UpgradeRuns fills the details of a page of runs from their columns of format 1. It reports whether it found any.
func UpgradeRuns(q *store.Tx) (found bool) {
	var runs []*Runner
	q.Each(func(scan func(...any)) {
		r := &Runner{}
		var config, counts, queues []byte
		scan(&r.Run.ID, &r.Run.State, &r.Run.Reason, &r.Run.Who, &r.Run.Why, &config, &counts, &queues, &r.bound, &r.last)

		if err := r.decodeFormat1(config, counts, queues); err != nil && q.Err == nil {
			q.Err = fmt.Errorf("run %s is damaged, repair or delete its row in sekali_runs: %w", r.Run.ID, err)
		}
		runs = append(runs, r)
	}, "SELECT id, state, reason, who, why, config, counts, queues, bound, last_id FROM sekali_runs "+
		"WHERE details = '' LIMIT ?", store.PageSize)

	for _, r := range runs {
		if r.Run.State == Running || r.Run.State == Paused {
			r.pinLetters(q)
		}

		b, err := json.Marshal(r.details()) //nolint:musttag // only this package reads it
		if err != nil {
			q.Err = err
		}
		q.Exec("UPDATE sekali_runs SET state = ?, details = ? WHERE id = ?", r.Run.State, string(b), r.Run.ID)
	}
	return len(runs) > 0
}

// DecodeFormat1 reads the JSON columns of a run. The fields that remain have kept their names.
func (r *Runner) decodeFormat1(config, counts, queues []byte) error {
	var c struct {
		Counts

		Copies, Held int64 // letters without a key that stayed
	}
	//nolint:musttag // format 1 has Go's names
	err := errors.Join(json.Unmarshal(config, &r.Config), json.Unmarshal(counts, &c), json.Unmarshal(queues, &r.Run.Queues))

	if keyless := c.Copies + c.Held; keyless > 0 {
		if c.Stayed == nil {
			c.Stayed = make(map[verdict.Verdict]int64)
		}
		c.Stayed[verdict.Unknown] += keyless
	}

	// Format 1 went on counting a letter as unconfirmed after the resumed run had sent it.
	rest := c.Looked - c.Sent - c.Resolved - c.Parked - c.Failed
	for _, n := range c.Stayed {
		rest -= n
	}
	c.Unconfirmed = max(0, min(c.Unconfirmed, rest))

	r.Run.Counts, r.newest = c.Counts, r.last
	return err
}

// pinLetters replaces the conditions that meant something else in format 1 by the ids of the letters that the run
// has left. Otherwise it would skip letters, or send some that no one chose. The letters must not be converted yet.
func (r *Runner) pinLetters(q *store.Tx) {
	old, f := r.Config.Filter, &r.Config.Filter
	if old.Kind == "" && old.Key == "" && old.Run == "" && old.MinAge == 0 && old.MaxAge == 0 {
		return
	}

	f.Key, f.MinAge, f.MaxAge = "", 0, 0
	where, args := query.Where(*f, dead.Waiting, dead.Sending)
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

	f.Kind = ""
	f.Run = ""
	f.IDs = q.SelectIDs("SELECT id FROM sekali_dead_letters"+where+" AND id > ? AND id <= ? ORDER BY id LIMIT ?",
		append(args, r.last, r.bound, query.MaxIDs+1)...)

	switch {
	case len(f.IDs) == 0:
		*f, r.bound = old, r.last
	case len(f.IDs) > query.MaxIDs:
		*f, r.Run.State = old, Cancelled
		r.Run.Reason = "cancelled by the upgrade, after which its filter would choose other letters: " +
			"start a new redrive for those that still wait"
	}
}
