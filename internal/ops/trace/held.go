package trace

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// addHeld adds the held messages that a key caused to the journey.
func (e *Explanation) addHeld(ctx context.Context, s *system.System, key string) {
	for _, d := range s.Databases {
		if d.Order == nil {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		caused, err := private.Of(d.Order).Caused(limited, key)
		cancel()
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartOrdering, err))
		}

		for _, held := range slices.Sorted(maps.Keys(caused))[:min(len(caused), journeyLimit)] {
			e.Journey.reach(caused[held], held)
		}
		e.Journey.Cut = e.Journey.Cut || len(caused) > journeyLimit
	}
}

// readOrder finds the groups that are named key, or that hold a message of the journey.
func (e *Explanation) readOrder(ctx context.Context, d system.Database, key string) error {
	if d.Order == nil {
		return nil
	}

	filters := []orderview.Filter{{Group: key}}
	for _, step := range e.Journey.keys() {
		filters = append(filters, orderview.Filter{Key: step})
	}

	for _, f := range filters {
		gaps, err := groups.Gaps(ctx, d, f)
		if err != nil {
			return err
		}
		for _, g := range gaps {
			same := func(o groups.Gap) bool {
				return o.Database == g.Database && o.Consumer == g.Consumer && o.Group == g.Group
			}
			if !slices.ContainsFunc(e.Gaps, same) {
				e.Gaps = append(e.Gaps, g)
			}
			if step := e.Journey.find(f.Key); step != nil {
				step.Facts = append(step.Facts, heldFact(g))
			}
		}
	}

	return e.readGroups(ctx, d, key)
}

func heldFact(g groups.Gap) Fact {
	return Fact{
		What: "held", Where: g.Consumer, Text: "held, its group waits for " + g.Missing(), At: g.Since,
		Database: g.Database, Stuck: time.Since(g.Since) > groups.MaxGapAge,
	}
}

// heldKeys are the keys under which the erased message, or one that it caused, can be held.
func (e *Erased) heldKeys() []string {
	return append(slices.Compact(slices.Sorted(slices.Values(e.Caused))), e.Key)
}

func (e *Erased) countHeld(ctx context.Context, d system.Database) error {
	if d.Order == nil {
		return nil
	}

	caused, err := private.Of(d.Order).Caused(ctx, e.Key)
	if err != nil {
		return err
	}
	for key, causes := range caused {
		e.follow(causes, key)
	}

	for _, key := range e.heldKeys() {
		found, err := private.Of(d.Order).Held(ctx, orderview.Filter{Key: key})
		if err != nil {
			return err
		}
		e.Held += int64(len(found))
	}

	return nil
}

func (e *Erased) eraseHeld(ctx context.Context, d system.Database, note inbox.Note) error {
	if d.Order == nil {
		return nil
	}

	for _, key := range e.heldKeys() {
		n, err := private.Of(d.Order).Erase(ctx, key, note)
		if e.Held += n; err != nil {
			return err
		}
	}

	return nil
}
