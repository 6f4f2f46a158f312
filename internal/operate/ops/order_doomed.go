package ops

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// doomed returns the IDs of the letters that their ordered consumers would refuse again, by the reason with its fix.
func (s *System) doomed(ctx context.Context, f dlq.Filter) (map[string][]int64, error) {
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}

	var consumers []ordered
	for _, d := range s.Databases {
		all, err := s.orderedIn(ctx, d)
		if consumers = append(consumers, all...); err != nil {
			return nil, d.unknown(PartOrdering, err)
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
		if i := slices.IndexFunc(consumers, func(o ordered) bool { return slices.Contains(o.names(), l.Consumer) }); i >= 0 {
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

		positions, err := o.db.Groups.Positions(ctx, o.Name, groups)
		if err != nil {
			return nil, o.db.unknown(PartOrdering, err)
		}
		for n, p := range positions {
			if why := o.refusal(p, numbers[n]); why != "" {
				found[why] = append(found[why], ids[n])
			}
		}
	}

	return found, nil
}

func (o ordered) refusal(p numbering.Position, number int64) string {
	switch {
	case p.Stopped:
		return "the ordered group is stopped: first " +
			shell.Command("sekali order release", "--stopped --why ...", shell.Word(o.row.Name))
	case number < p.Next:
		return "the ordered group has used or skipped the number: discard the letter, or give it no group and number with " +
			"sekali dlq edit, which applies it out of order. If the producer's database was restored, run sekali order advance"
	}

	return ""
}

// warnDoomed sets FailAgain. An operator who cannot read the tables of ordering may still redrive.
func (s *System) warnDoomed(ctx context.Context, p *Preflight, c dlq.RedriveConfig) error {
	if p.Plan.Sent == 0 {
		return nil
	}

	doomed, err := s.doomed(ctx, c.Filter)
	if err != nil {
		p.Warnings = append(p.Warnings, "ordered consumers may refuse some letters again: "+secret.Mask(err.Error()))
	}

	c.Progress = nil
	for _, why := range slices.Sorted(maps.Keys(doomed)) {
		var n int64
		for ids := range slices.Chunk(doomed[why], numbering.Page) { // some stay, or are only resolved
			c.Filter = dlq.Filter{IDs: ids, States: c.Filter.States}
			plan, err := s.Letters.Plan(ctx, c)
			if n += plan.Sent; err != nil {
				return err
			}
		}
		if p.FailAgain += n; n > 0 {
			p.Warnings = append(p.Warnings, Plural(n, "letter")+" would fail again, because "+why)
		}
	}

	return ctx.Err()
}

// Helps counts the letters that would be sent, and are not known to fail again.
func (p Preflight) Helps() int64 { return max(0, p.Plan.Sent-p.FailAgain) }
