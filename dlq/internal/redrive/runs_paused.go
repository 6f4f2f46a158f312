package redrive

// An operator often leaves a paused run alone, and deals with its letters in another run, or discards them. The paused run
// would then ask forever to be resumed. So the change that takes the last of its letters also ends it.

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// overtaken begins the Reason of a paused run that has ended so.
const overtaken = "its remaining letters were dealt with elsewhere"

// EndOvertakenRuns ends the paused runs on these queues that have no letter left to send.
func EndOvertakenRuns(q *store.Tx, queues []string) error {
	if len(queues) == 0 {
		return nil
	}

	isAffected := func(queue string) bool { return slices.Contains(queues, queue) }
	for _, paused := range ReadRuns(q, " WHERE state = ? ORDER BY id", Paused) {
		if !slices.ContainsFunc(paused.Run.Queues, isAffected) || paused.hasLettersLeft(q) {
			continue
		}

		for _, r := range ReadRuns(q, " WHERE id = ? AND state = ? FOR UPDATE", paused.Run.ID, Paused) {
			if r.Run.Version() != paused.Run.Version() { // it was resumed meanwhile, and has paused again
				continue
			}

			r.Run.State = Done
			r.Run.Reason = overtakenAfter(r.Run.Reason)
			r.Run.count(q)
			if err := r.save(q); err != nil {
				return err
			}
		}
	}

	return nil
}

// overtakenAfter keeps the reason of a pause on record if letters came back. Other reasons only say how to resume.
func overtakenAfter(pause string) string {
	cameBack := errortext.RunReason(pause).WithoutAdvice()
	if cameBack == pause {
		return overtaken
	}

	return overtaken + ", after " + cameBack
}

// hasLettersLeft reports whether Resume might send a letter: one that came back or has no confirm, or one that the run has
// not looked at. The database cannot check Filter.Headers and Filter.Verdicts, so those count as met.
func (r *Runner) hasLettersLeft(q *store.Tx) bool {
	exists := func(where string, args ...any) bool {
		return q.One([]any{new(int64)}, "SELECT id FROM sekali_dead_letters"+where+" LIMIT 1", args...)
	}
	if exists(" WHERE run_id = ? AND state IN ?", r.Run.ID, []dead.State{dead.Waiting, dead.Sending}) {
		return true
	}

	f := later(r.Config.chosen(), r.age)
	if f.Limit > 0 && r.Run.Looked >= int64(f.Limit) {
		return false
	}
	where, args := query.Where(f, dead.Waiting, dead.Sending)

	return exists(where+" AND id > ? AND id <= ? AND queue IN ?", append(args, r.newest, r.bound, r.Run.Queues)...)
}
