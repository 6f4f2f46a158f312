package groups

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// DoomedLetters would be refused for the same reason.
type DoomedLetters struct {
	// Why has the reason and its fix.
	Why advice.Text
	IDs []int64
}

// Doomed returns the letters that their ordered consumers would refuse again, sorted by the reason.
func Doomed(ctx context.Context, s *system.System, f dlq.Filter) ([]DoomedLetters, error) {
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}

	var consumers []Ordered
	for _, d := range s.Databases {
		all, err := OrderedIn(ctx, s, d)
		if consumers = append(consumers, all...); err != nil {
			return nil, d.Unreachable(system.PartOrdering, err)
		}
	}
	if len(consumers) == 0 {
		return nil, nil
	}

	letters := make([][]*dlq.Letter, len(consumers))
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(consumers, func(o Ordered) bool { return slices.Contains(o.names(), l.Consumer) }); i >= 0 {
			letters[i] = append(letters[i], l)
		}
	}

	found := make(map[string]DoomedLetters)
	for i, o := range consumers {
		var ids, numbers []int64
		var groups []string
		err := private.Of(s.Letters).ReadMessages(ctx, letters[i], func(l *dlq.Letter, m inbox.Message) {
			if p, ok := o.Place(m); ok && p.Number >= o.First {
				ids, numbers, groups = append(ids, l.ID), append(numbers, p.Number), append(groups, p.Group)
			}
		})
		if err != nil {
			return nil, err
		}

		positions, err := o.DB.Groups.Positions(ctx, o.Name, groups)
		if err != nil {
			return nil, o.DB.Unreachable(system.PartOrdering, err)
		}
		for n, p := range positions {
			if why := o.refusal(p, numbers[n]); why != nil {
				key := why.String()
				found[key] = DoomedLetters{why, append(found[key].IDs, ids[n])}
			}
		}
	}

	return slices.SortedFunc(maps.Values(found), func(a, b DoomedLetters) int {
		return cmp.Compare(a.Why.String(), b.Why.String())
	}), nil
}

func (o Ordered) refusal(p numbering.Position, number int64) advice.Text {
	switch {
	case p.Stopped:
		return advice.Textf("the ordered group is stopped: first %s",
			advice.OrderRelease.With(o.Row.Name).Flags("--stopped").Why())
	case number < p.Next:
		return advice.Textf("the ordered group has used or skipped the number: discard the letter, or give it no "+
			"group and number with %s, which applies it out of order. If the producer's database was restored, "+
			"run %s", advice.DLQEdit, advice.OrderAdvance)
	}

	return nil
}
