package procedure

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/operate/gaps"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/order"
)

var repeatedConflicts = dlq.Filter{
	States: []dlq.State{dlq.Waiting}, Verdicts: []dlq.Verdict{dlq.Conflict},
	Headers: map[string]string{wire.HeaderRepeated: "1"},
}

// conflicts lets ordered groups pass the repeated events that have a known ID, but other content. A group lacks nothing
// without such an event, because it has handled the first version. The dead letters stay, and verify reports them.
func (r *recoverer) conflicts(ctx context.Context) error {
	for _, d := range r.Databases {
		consumers, err := groups.OrderedIn(ctx, r.System, d)
		if err != nil {
			return d.Unreachable(system.PartOrdering, err)
		}

		for _, o := range consumers {
			passed, err := r.passConflicts(ctx, o)
			if passed > 0 {
				r.reportf(Result, "%s: %s came again with other content. The first version stands, and the groups go on.",
					o.Row.Name, advice.Plural(passed, "event"))
			}
			if err != nil {
				return d.Unreachable(system.PartOrdering, err)
			}
		}
	}

	return nil
}

// passConflicts repeats, because the next held message of a group becomes a letter only in its turn.
func (r *recoverer) passConflicts(ctx context.Context, o groups.Ordered) (passed int, err error) {
	for moved := time.Now(); ; {
		moves, unsettled, err := movesPastConflicts(ctx, o)
		if err != nil || !unsettled {
			return passed, err
		}

		made, err := o.DB.Groups.Move(ctx, o.Name, moves, r.Note)
		if passed += len(made); err != nil {
			return passed, err
		}
		if len(made) > 0 {
			moved = time.Now()
		} else if time.Since(moved) > gapAge { // the step gaps reports the group
			return passed, nil
		}
		if err := backoff.Sleep(ctx, gaps.ReleasePoll); err != nil {
			return passed, err
		}
	}
}

// movesPastConflicts returns a move for each group that stands at the conflict of a repeated event. unsettled reports
// that a group with such a conflict has more messages to handle.
func movesPastConflicts(ctx context.Context, o groups.Ordered) (moves []numbering.Move, unsettled bool, err error) {
	letters := make(map[string][]numbering.Place)
	err = o.EachPlaced(ctx, repeatedConflicts, func(p numbering.Place) { letters[p.Group] = append(letters[p.Group], p) })
	if err != nil || len(letters) == 0 {
		return nil, false, err
	}

	held, err := o.DB.Order.Held(ctx, order.Filter{Consumer: o.Name})
	if err != nil {
		return nil, false, err
	}
	unsettled = slices.ContainsFunc(held, func(h order.Held) bool { return letters[h.Group] != nil })

	positions, err := o.DB.Groups.Positions(ctx, o.Name, slices.Sorted(maps.Keys(letters)))
	for _, at := range positions {
		isNext := func(p numbering.Place) bool { return p.Number == at.Next && !gaps.Differ(p.Counter, at.Counter) }
		if !at.Stopped && slices.ContainsFunc(letters[at.Group], isNext) {
			moves = append(moves, numbering.Move{From: at, To: at.Next + 1})
		}
		unsettled = unsettled || at.Failed || at.Idle < 0
	}

	return moves, unsettled || len(moves) > 0, err
}

// explainConflicts says what to do with the letters of repeated events. database is empty for the shared table.
func (r *recoverer) explainConflicts(ctx context.Context, letters *dlq.Letters, database string) error {
	n, err := letters.Count(ctx, repeatedConflicts)
	if n > 0 {
		discard := advice.DLQDiscard.Flag("--verdict", "conflict").Flag("--header", wire.HeaderRepeated+"=1")
		if database != "" {
			discard = discard.In(database)
		}
		r.reportf(Warning, "Among them: %s with other content, such as a new time or generated ID. The first version has "+
			"taken effect, but the restored rows have the new values. Unless a sequence has given their keys to other "+
			"events, discard them: %s", advice.Plural(n, "repeated event"), discard.Why())
	}

	return err
}
