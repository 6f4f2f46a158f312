package dlq

import "context"

// Fates say what became of the letters that a run sent, by their state now. A letter that came back and was sent
// again counts only as what became of it last.
type Fates struct {
	// Processed: their claims prove it.
	Processed int64 `json:"processed"`
	// Back: they died again.
	Back int64 `json:"back"`
	// Open: there is no result yet, or nothing proves one.
	Open int64 `json:"open"`
	// Held is the part of Open that waits for its turn at an ordered consumer, or is pending after service.NotYet.
	Held int64 `json:"held,omitempty"`
	// Other: they were parked, discarded, deleted or sent by another run since.
	Other int64 `json:"other"`
}

func (f Fates) sum() int64 { return f.Processed + f.Back + f.Open + f.Other }

// Fates finds out what became of the letters that a run sent. It resolves those whose claims
// prove that they were processed. Run returns the same without looking up claims.
func (l *Letters) Fates(ctx context.Context, id string) (f Fates, err error) {
	defer explainf(&err, "find out what became of run %s", id)
	if _, err := l.Run(ctx, id); err != nil {
		return f, err
	}
	if err := l.resolveSent(ctx, Filter{Run: id}); err != nil {
		return f, err
	}
	run, err := l.Run(ctx, id)
	if err == nil && run.Open > 0 {
		run.Held, err = l.heldOfRun(ctx, id)
	}
	return run.Fates, err
}

// count sets the numbers that change after a letter was sent, by the states of the letters now.
func (r *Run) count(q *tx) {
	var f Fates
	var sending int64
	q.Each(func(scan func(...any)) {
		var state State
		var merged bool
		var n int64
		scan(&state, &merged, &n)
		switch {
		case state == Waiting, merged:
			f.Back += n
		case state == Resolved:
			f.Processed += n
		case state == Sent:
			f.Open += n
		case state == Sending:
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

// resolveSent resolves sent letters whose claims prove that they were processed.
func (l *Letters) resolveSent(ctx context.Context, f Filter) error {
	return l.resolveSentIf(ctx, f, proven)
}

func proven(_ *Letter, j Judgement) (why string, done bool) {
	return j.Why, j.Verdict == Processed && j.Compared
}

func (l *Letters) resolveSentIf(ctx context.Context, f Filter, isDone func(*Letter, Judgement) (string, bool)) error {
	f.States = []State{Sent}
	for page, err := range l.pages(ctx, f, OldestFirst) {
		if err != nil {
			return err
		}
		judged, err := l.judge(ctx, page)
		if err != nil {
			return err
		}
		err = l.write(ctx, func(q *tx) error {
			locked := q.lock(page)
			var ids []int64
			var events []Event
			for i, letter := range page {
				if why, done := isDone(letter, judged[i]); done && !letter.changed(locked[letter.ID]) {
					ids = append(ids, letter.ID)
					events = append(events, Event{Letter: letter.ID, What: "resolved", State: Resolved, Run: letter.Run, Text: why})
				}
			}
			q.close(Resolved, ids)
			q.log(events...)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
