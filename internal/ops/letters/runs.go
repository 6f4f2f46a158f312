package letters

// A run reserves all its queues, and one process sends to all of them. So a single run cannot take letters whose queues
// are served by different workers, and a queue that is gone would hold up all others. Such a redrive becomes one run for
// each queue. An instance of any release takes a run whose only queue it serves.

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// InRuns divides a redrive of the letters of f into runs. plan checks one run, and refuses it with ErrNotSent.
//
// If plan accepts f, that is the only run. Otherwise each queue is planned by itself, and stay says why some are left
// out. If that leaves no run, the error is ErrNotSent.
func InRuns[P any](
	ctx context.Context, s *system.System, f dlq.Filter, plan func(dlq.Filter) (P, error),
) (runs []P, stay []advice.Text, err error) {
	whole, refusal := plan(f)
	if refusal == nil {
		return []P{whole}, nil, nil
	}
	if !errors.Is(refusal, ErrNotSent) || f.Queue != "" || s.Partial() != nil {
		return nil, nil, refusal
	}

	shares, err := sharesOfQueues(ctx, s, f)
	if err != nil {
		return nil, nil, err
	}

	for _, share := range shares {
		letters := advice.Plural(share.letters, "letter")
		if share.filter.Queue == "" {
			stay = append(stay, withoutQueue(s, f, share.letters))
			continue
		}

		run, err := plan(share.filter)
		if refused, ok := errors.AsType[NotSentError](err); ok {
			stay = append(stay, advice.Textf("%s of queue %q cannot be sent: %s",
				letters, share.filter.Queue, advice.Of(refused.Why)))
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		runs = append(runs, run)
	}

	if len(runs) > 0 {
		return runs, stay, nil
	}
	if len(stay) > 0 {
		refusal = notSentf("%s", advice.Join(stay, "; "))
	}

	return nil, nil, refusal
}

// share is the part of a selection that is in one queue.
type share struct {
	filter  dlq.Filter
	letters int64
}

// sharesOfQueues divides the letters that a redrive of f would look at. The queue with the oldest letter comes first.
func sharesOfQueues(ctx context.Context, s *system.System, f dlq.Filter) (shares []share, err error) {
	queueOf := make(map[int64]string) // only if f has IDs
	for l, err := range s.Letters.Each(ctx, Choice{Filter: f}.Within(dlq.Waiting, dlq.Sending), dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}

		i := slices.IndexFunc(shares, func(s share) bool { return s.filter.Queue == l.Queue })
		if i < 0 {
			i = len(shares)
			shares = append(shares, share{filter: f})
			shares[i].filter.Queue = l.Queue
		}
		shares[i].letters++
		if len(f.IDs) > 0 {
			queueOf[l.ID] = l.Queue
		}
	}

	if len(shares) == 0 { // a run without letters says so, and any queue will do for it
		kinds, err := chosenKinds(ctx, s, f)
		if err != nil || len(kinds) == 0 {
			return nil, err
		}
		f.Queue = kinds[0].Queue
		return []share{{filter: f}}, nil
	}

	for i := range shares {
		own := &shares[i].filter
		if f.Limit > 0 {
			own.Limit = int(shares[i].letters)
		}
		own.IDs = slices.DeleteFunc(slices.Clone(f.IDs), func(id int64) bool {
			queue, found := queueOf[id]
			if !found { // the first run explains why the letter is left out
				return i > 0
			}
			return queue != own.Queue
		})
	}

	return shares, nil
}

// LacksInstance reports that no process is known to run the consumer of one of the queues.
func (p Preflight) LacksInstance() bool {
	return slices.ContainsFunc(p.Targets, func(t Target) bool { return t.status.Processes == 0 })
}
