package groups

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Doomed returns the IDs of the letters that their ordered consumers would refuse again, by the reason with its fix.
func Doomed(ctx context.Context, s *system.System, f dlq.Filter) (map[string][]int64, error) {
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

	found := make(map[string][]int64)
	for i, o := range consumers {
		var ids, numbers []int64
		var groups []string
		err := s.Letters.ReadMessages(ctx, letters[i], func(l *dlq.Letter, m inbox.Message) {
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
			if why := o.refusal(p, numbers[n]); why != "" {
				found[why] = append(found[why], ids[n])
			}
		}
	}

	return found, nil
}

func (o Ordered) refusal(p numbering.Position, number int64) string {
	switch {
	case p.Stopped:
		return "the ordered group is stopped: first " +
			shell.Command("sekali order release", "--stopped --why ...", shell.Word(o.Row.Name))
	case number < p.Next:
		return "the ordered group has used or skipped the number: discard the letter, or give it no group and number with " +
			"sekali dlq edit, which applies it out of order. If the producer's database was restored, run sekali order advance"
	}

	return ""
}
