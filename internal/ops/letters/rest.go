package letters

// A letter that fails again can get another error, and with it another kind. The filter that chose it for a run then
// misses it, so repeating that filter would leave out exactly the letters that were tried.

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// maxRestIDs is the most IDs that a dlq.Filter takes.
const maxRestIDs = 10_000

// Rest is what a run has left of the letters that were chosen for it: those that came back or stayed, and those that it
// has not reached because it paused or had a limit.
type Rest struct {
	Count int64
	// Filter chooses exactly these letters. It is nil if they are of several queues, or too many to name.
	Filter *dlq.Filter
}

// RestOf returns the Rest of a run.
func RestOf(ctx context.Context, s *system.System, run dlq.Run) (rest Rest, err error) {
	chosen := selectionOf(run)
	if rest.Count, err = s.Letters.Count(ctx, chosen); err != nil {
		return Rest{}, err
	}
	missed, err := missedBy(ctx, s, run, chosen)
	if err != nil {
		return Rest{}, err
	}

	rest.Count += int64(len(missed))
	if rest.Count == 0 || len(run.Queues) != 1 {
		return rest, nil
	}
	if len(missed) == 0 {
		rest.Filter = &chosen
		return rest, nil
	}

	queue := dlq.Filter{Queue: chosen.Queue, VirtualHost: chosen.VirtualHost, States: chosen.States}
	inQueue, err := s.Letters.Count(ctx, queue)
	if err != nil {
		return Rest{}, err
	}
	if inQueue == rest.Count {
		rest.Filter = &queue
		return rest, nil
	}

	if rest.Count <= maxRestIDs {
		ids, err := idsOf(ctx, s, chosen)
		if err != nil {
			return Rest{}, err
		}
		queue.IDs = slices.Sorted(slices.Values(append(ids, missed...)))
		rest.Filter = &queue
	}

	return rest, nil
}

// selectionOf returns the waiting letters that match the conditions of a run, without its bounds.
func selectionOf(run dlq.Run) dlq.Filter {
	f := run.Filter
	chosen := dlq.Filter{
		IDs: f.IDs, States: []dlq.State{dlq.Waiting}, Queue: f.Queue, VirtualHost: f.VirtualHost, Consumer: f.Consumer,
		Kind: f.Kind, Reason: f.Reason, Error: f.Error, Key: f.Key, MinAge: f.MinAge, MaxAge: f.MaxAge,
		Headers: f.Headers, Verdicts: f.Verdicts, Run: f.Run,
	}
	if len(run.Queues) == 1 {
		chosen.Queue = run.Queues[0]
	}

	isTrial := f.Limit > 0 && slices.Equal(f.Verdicts, []dlq.Verdict{dlq.New}) // it takes only letters that prove something
	if isTrial {
		chosen.Verdicts = nil
	}

	return chosen
}

// missedBy returns the letters that came back from a run, and that f does not choose.
func missedBy(ctx context.Context, s *system.System, run dlq.Run, f dlq.Filter) ([]int64, error) {
	if run.Back == 0 {
		return nil, nil
	}

	back, err := idsOf(ctx, s, dlq.Filter{Run: run.ID, Queue: f.Queue, States: f.States})
	if err != nil || f.Run != "" { // f then asks for an earlier run
		return back, err
	}

	f.Run = run.ID
	matching, err := idsOf(ctx, s, f)

	return slices.DeleteFunc(back, func(id int64) bool {
		_, found := slices.BinarySearch(matching, id)
		return found
	}), err
}

// idsOf returns the IDs of the letters of f, in rising order.
func idsOf(ctx context.Context, s *system.System, f dlq.Filter) (ids []int64, err error) {
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, l.ID)
	}

	return ids, nil
}
