package procedure

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// repeatedConflicts selects the dead letters of repeated events that have a known key, but other content.
var repeatedConflicts = dlq.Filter{
	States: []dlq.State{dlq.Waiting}, Verdicts: []dlq.Verdict{dlq.Conflict},
	Headers: map[string]string{wire.HeaderRepeated: "1"},
}

// passConflicts is the step conflicts. A repeated event has a new number in its ordered group. If it has a known key but
// other content, it becomes a dead letter, and its group waits at that number. The group has handled the first version,
// and lacks nothing, so this step moves it on, in every given database and without asking.
//
// The dead letters stay, and the step verify reports them. After an error, the groups that have moved stay moved.
func passConflicts(ctx context.Context, s step, in incident) error {
	for _, d := range in.system.Databases {
		consumers, err := groups.OrderedIn(ctx, in.system, d)
		if err != nil {
			return d.Unreachable(system.PartOrdering, err)
		}

		for _, consumer := range consumers {
			passed, err := passConflictsOf(ctx, consumer, in.config.Note)
			if passed > 0 {
				s.printf(Result, "%s: %s came again with other content. The first version stands, and the groups go on.",
					consumer.Row.Name, advice.Plural(passed, "event"))
			}
			if err != nil {
				return d.Unreachable(system.PartOrdering, err)
			}
		}
	}

	return nil
}

// passConflictsOf returns how many conflicts a consumer's groups have passed, also with an error. It polls, because the
// next held message of a group becomes a letter only in its turn. If no group moves for gapAge, it returns without an
// error, and leaves the groups to the step gaps.
func passConflictsOf(ctx context.Context, consumer groups.Ordered, note inbox.Note) (passed int, err error) {
	lastMove := time.Now()
	for {
		facts, err := readConflicts(ctx, consumer)
		if err != nil {
			return passed, err
		}
		moves, finished := decideConflicts(facts)
		if finished {
			return passed, nil
		}

		made, err := consumer.DB.Groups.Move(ctx, consumer.Name, moves, note)
		passed += len(made)
		if err != nil {
			return passed, err
		}

		if len(made) > 0 {
			lastMove = time.Now()
		} else if time.Since(lastMove) > gapAge {
			return passed, nil
		}
		if err := backoff.Sleep(ctx, pollEvery); err != nil {
			return passed, err
		}
	}
}

// conflictFacts are about one ordered consumer.
type conflictFacts struct {
	// letters has the numbers of the repeatedConflicts, by group. positions are where these groups stand.
	letters   map[string][]numbering.Place
	positions []numbering.Position
	// held are the held messages of all its groups.
	held []orderview.Held
}

func readConflicts(ctx context.Context, consumer groups.Ordered) (conflictFacts, error) {
	f := conflictFacts{letters: make(map[string][]numbering.Place)}
	err := consumer.EachPlaced(ctx, repeatedConflicts, func(p numbering.Place) {
		f.letters[p.Group] = append(f.letters[p.Group], p)
	})
	if err != nil || len(f.letters) == 0 {
		return f, err
	}

	if f.held, err = private.Of(consumer.DB.Order).Held(ctx, orderview.Filter{Consumer: consumer.Name}); err != nil {
		return f, err
	}
	f.positions, err = consumer.DB.Groups.Positions(ctx, consumer.Name, slices.Sorted(maps.Keys(f.letters)))

	return f, err
}

// decideConflicts returns a move for each group that waits at a conflict, and is not stopped. finished says that there is
// no move, and that no group with a conflict has more messages to handle.
func decideConflicts(f conflictFacts) (moves []numbering.Move, finished bool) {
	busy := slices.ContainsFunc(f.held, func(h orderview.Held) bool { return f.letters[h.Group] != nil })

	for _, at := range f.positions {
		isNext := func(p numbering.Place) bool {
			return p.Number == at.Next && !numbering.Differ(p.Counter, at.Counter)
		}
		if !at.Stopped && slices.ContainsFunc(f.letters[at.Group], isNext) {
			moves = append(moves, numbering.Move{From: at, To: at.Next + 1})
		}

		requeued := at.Idle < 0 // a held message is on its way back to the queue
		busy = busy || at.Failed || requeued
	}

	return moves, len(moves) == 0 && !busy
}
