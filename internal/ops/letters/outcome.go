package letters

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// StillWaiting says how many letters wait in the queues of a run that has not finished, so that its numbers do not read
// as the end of an incident. It returns "" if the run is done, or if no letter waits.
func StillWaiting(ctx context.Context, s *system.System, run dlq.Run) (string, error) {
	if run.State == dlq.Done {
		return "", nil
	}

	var counts []string
	for _, queue := range run.Queues {
		n, err := s.Letters.Count(ctx, dlq.Filter{Queue: queue, States: []dlq.State{dlq.Waiting}})
		if err != nil {
			return "", err
		}
		if n > 0 {
			counts = append(counts, advice.Plural(n, "letter")+" of "+queue)
		}
	}
	if len(counts) == 0 {
		return "", nil
	}

	return "Still waiting: " + strings.Join(counts, ", ") + ".", nil
}

// Unprovable is the letters that a run has sent to a queue without a registered consumer. No claim will ever show that
// they were processed.
type Unprovable struct {
	Letters int64
	Next    advice.Text
}

// Unprovables returns an Unprovable for each such queue of a run.
func Unprovables(ctx context.Context, s *system.System, run dlq.Run) (all []Unprovable, err error) {
	if run.Open == 0 {
		return nil, nil
	}

	for _, queue := range run.Queues {
		sent := dlq.Filter{Run: run.ID, Queue: queue, States: []dlq.State{dlq.Sent}}
		one := sent
		one.Limit = 1
		newest, err := List(ctx, s, one)
		if err != nil {
			return nil, err
		}
		if len(newest) == 0 || newest[0].Inbox != "" {
			continue
		}

		n, err := s.Letters.Count(ctx, sent)
		if err != nil {
			return nil, err
		}
		move, err := MoveOf(ctx, s, newest[0].Letter)
		if err != nil {
			return nil, err
		}
		deadLetterQueue := newest[0].Source
		if move != nil { // the source belongs to its former queue
			deadLetterQueue = "DLQ"
		}

		all = append(all, Unprovable{n, advice.Textf("no consumer of queue %q is registered here, so success cannot be "+
			"seen. To see failures, collect its dead letter queue again: %s", queue, advice.CollectAll.With(deadLetterQueue))})
	}

	return all, nil
}

// MoveOf returns the first and the present queue of a letter, or nil if no edit has changed its queue.
func MoveOf(ctx context.Context, s *system.System, l *dlq.Letter) (*dlq.Move, error) {
	first, _, err := private.Of(s.Letters).Original(ctx, l.ID)
	switch {
	case errors.Is(err, letter.ErrNotEdited):
		return nil, nil
	case err != nil || first == l.Queue:
		return nil, err
	}

	return &dlq.Move{From: first, To: l.Queue}, nil
}

// Delivery says in which order letters would be sent, and who gets them. It returns "" if none would be sent.
func (p Preflight) Delivery() string {
	if p.Helps() == 0 {
		return ""
	}

	const order = "Letters are sent as they were collected, the oldest first"
	switch {
	case slices.ContainsFunc(p.Targets, func(t Target) bool { return !t.direct }):
		return order + "."
	case len(p.Targets) == 1:
		return order + ", and only to " + p.Targets[0].Queue + ": no other queue gets a copy."
	}

	return order + ", and each only to its own queue: no other queue gets a copy."
}
