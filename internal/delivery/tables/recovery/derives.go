package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// searchedActions is how many of the operators' newest actions are searched for a change of mode.
const searchedActions = 10_000

// DerivesSince brings Subscription.DerivesSince up to date. An instance of an older release records nothing, and the
// mode can change at any time. box and c are the inbox of the subscription's consumer, and its row.
func (s *Store) DerivesSince(ctx context.Context, box *inbox.Inbox, c inbox.Consumer, sub Subscription) (time.Time, error) {
	if sub.DerivesSince.IsZero() {
		return time.Time{}, nil
	}

	processes, err := box.Processes(ctx)
	var p past
	if err == nil {
		p, err = s.pastOf(ctx, c, processes)
	}
	if err == nil {
		p.observed, err = observedUntil(ctx, box, c)
	}
	if err != nil {
		return time.Time{}, fmt.Errorf("find out since when consumer %q derives IDs: %w", c.Name, err)
	}

	if since, ongoing := p.after(sub.DerivesSince); !ongoing {
		return since, nil
	}

	return time.Time{}, nil
}

// past has the traces of work that a consumer did without derived IDs.
type past struct {
	others   []inbox.Process // without the setting
	observes bool
	observed time.Time // see observedUntil
	restored time.Time
}

func (s *Store) pastOf(ctx context.Context, c inbox.Consumer, all []inbox.Process) (p past, err error) {
	names := namesOf(c)
	for _, process := range all {
		if slices.Contains(names, process.Consumer) && !registryrow.ParseProcess(process.Name).DerivesIDs {
			p.others = append(p.others, process)
		}
	}

	restore, err := s.Restore(ctx)
	p.observes, p.restored = c.Mode == inbox.Observe, restore.At

	return p, err
}

// observedUntil returns when all instances had the consumer's present mode, or zero if that never changed. A start does
// not need it, because actions are kept.
func observedUntil(ctx context.Context, box *inbox.Inbox, c inbox.Consumer) (time.Time, error) {
	actions, err := private.Of(box).Actions(ctx, searchedActions)
	for _, a := range actions {
		if a.Action == "mode" && slices.Contains(namesOf(c), a.Consumer) {
			return a.At.Add(inbox.ReportEvery), nil // instances read their mode about as often
		}
	}

	return time.Time{}, err
}

// after moves a time past the traces, and reports whether such work goes on.
func (p past) after(stored time.Time) (since time.Time, ongoing bool) {
	ends := []time.Time{stored, p.observed}
	for _, other := range p.others {
		end := other.Seen.Add(inbox.ReportEvery) // it was killed before its next report
		switch {
		case other.Ended:
			end = other.Since
		case history.Running(other):
			ongoing = true
		case stored.Before(end) && p.restored.After(end): // or its later reports were lost
			end = p.restored
		}
		ends = append(ends, end)
	}

	return slices.MaxFunc(ends, time.Time.Compare), ongoing || p.observes
}
