package inbox

import (
	"cmp"
	"context"
	"errors"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// split marks the claim if err says that the handler ended the transaction, or may
// have done so. Without the mark, later copies would find the claim and be taken for
// duplicates, although writes may be missing.
func (r *run) split(err error) error {
	ended := errors.Is(err, driver.ErrEnded)
	if !ended {
		if !errors.Is(err, driver.ErrNotKnown) {
			return nil
		}
		err = nil // the claim's row says more
	}
	// Each mark has its own time, so that a slow server gets all those of a batch. One that stands still is given up.
	all, giveUp := context.WithCancel(context.WithoutCancel(r.caller))
	defer giveUp()
	mark := func(record *driver.Record, t *turn) (bool, error) {
		ctx, cancel := context.WithTimeout(all, cleanUp)
		defer cancel()
		marked, err := r.mark(ctx, record, t)
		if err != nil && ctx.Err() != nil {
			giveUp()
		}
		return marked, err
	}
	marked, merr := mark(&r.record, r.turn)
	if r.aliased != nil && merr == nil {
		_, merr = mark(&r.aliased.record, r.turn)
	}
	for i := range r.batch {
		one, oneErr := mark(&r.batch[i].record, r.batch[i].turn)
		marked, merr = marked || one, cmp.Or(merr, oneErr)
	}
	if !ended && !marked {
		return nil
	}
	return &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: errors.Join(ErrSplit, err, merr)}
}

// mark marks a claim that this run made. marked reports whether it was committed.
func (r *run) mark(ctx context.Context, record *driver.Record, t *turn) (marked bool, err error) {
	if !record.New {
		return false, nil
	}
	marked, err = r.inbox.store.Split(ctx, *record)
	if err != nil {
		if r.inbox.Class(err) != driver.Config { // a table that has no column for the mark
			t.split = record // the next copy marks it first
		}
		r.inbox.config.Logger.ErrorContext(ctx, "claim could not be marked as split: the next copy may be taken for a duplicate",
			"consumer", record.Claim.Consumer, "key", record.Claim.Key, "err", err)
	}
	return marked, err
}
