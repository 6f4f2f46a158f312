package groups

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// reader is an ordered consumer whose numbers may be those of the producer.
type reader struct {
	Ordered

	seen     map[int64]bool // the counters of its groups and messages
	unmapped bool
}

// meet raises the counters of a consumer's held messages, and notes which counters it has.
func (a *advance) meet(ctx context.Context, r *reader) error {
	err := r.DB.Groups.EachHeld(ctx, r.Name, func(h numbering.Held) error {
		if hash := a.message(ctx, h.Header); hash != 0 {
			r.seen[hash] = true
		}
		return a.failed
	})
	if err != nil {
		return err
	}

	counters, err := r.DB.Groups.Counters(ctx, r.Name)
	for hash, name := range counters {
		r.seen[hash] = true
		a.learn(name)
	}

	return err
}

// findNames looks for the names of the counters that consumers know only by their hashes. A candidate counts only if it
// has such a hash, so a wrong one does no harm.
func (a *advance) findNames(ctx context.Context, consumers []*reader) {
	var candidates []string
	for _, stream := range a.declared {
		candidates = append(candidates, stream.Name)
	}
	for _, r := range consumers {
		candidates = append(candidates, r.Topics...)
		for _, name := range append(r.names(), r.Row.Queue) { // most have that of a topic in them
			candidates = append(candidates, spans(name)...)
		}
	}
	for _, d := range a.Databases {
		if link := d.Link; link != nil {
			for _, stream := range candidates {
				a.learn(numbering.Name(stream, link.Database))
			}
		}
	}

	lacking := func() bool {
		return slices.ContainsFunc(consumers, func(r *reader) bool {
			return slices.ContainsFunc(slices.Collect(maps.Keys(r.seen)), func(hash int64) bool { return a.names[hash] == "" })
		})
	}
	for _, d := range a.Databases {
		if !lacking() {
			return
		}
		a.lacks(d, system.PartSent, d.EachSentPage(ctx, recovery.SentFilter{}, func(page []recovery.Sent) (bool, error) {
			for _, sent := range page {
				a.learn(numbering.NameOf(sent.Message.Metadata.Get))
			}
			return lacking(), nil
		}))
	}
}

// spans returns the parts of a name that begin and end at its separators.
func spans(name string) (all []string) {
	cuts := []int{-1}
	for i := range len(name) {
		if strings.IndexByte("./_-:", name[i]) >= 0 {
			cuts = append(cuts, i)
		}
	}
	cuts = append(cuts, len(name))

	for i, from := range cuts {
		for _, to := range cuts[i+1:] {
			all = append(all, name[from+1:to])
		}
	}

	return all
}

// positions raises the counters of a consumer's groups, and reports the groups that it cannot tell from others'.
func (a *advance) positions(ctx context.Context, r *reader) (err error) {
	declared := slices.IndexFunc(a.declared, func(s Stream) bool { return s.Consumer == r.Row.Name })
	var usual int64 // the counter of its groups that name none
	if seen := slices.Collect(maps.Keys(r.seen)); declared >= 0 {
		usual = a.learn(numbering.Name(a.declared[declared].Name, a.database))
	} else if len(seen) == 1 {
		usual = seen[0]
	}

	sameGroups := declared >= 0 || r.ByHeaders()
	if !sameGroups {
		if sameGroups, err = a.sharesGroups(ctx, r); err != nil {
			return err
		}
	}

	again := advice.OrderAdvance.With(a.report.Producer).Flag("--stream", "NAME")
	both := again.Flag("--consumer", r.Row.Name).Why()
	left := []Unmapped{
		{Why: "their messages name no counter", Fix: advice.Textf("If this producer's outbox numbers them: %s", both)},
		{Why: "their counter is none of a known stream", Fix: advice.Textf("If it is this producer's: %s; otherwise "+
			"give the database of theirs, too", again.Why())},
		{Why: "they are stopped", Fix: advice.Textf("Resume them with %s, redrive their letters, and advance again",
			advice.OrderRelease.Flags("--stopped"))},
		{Why: "the rule " + r.Group.String() + " gives other groups than the producer has",
			Fix: advice.Textf("If they are the same: %s",
				both)},
	}

	err = r.EachPage(ctx, func(page []numbering.Position) error {
		for _, p := range page {
			last, hash := p.Next-1, p.Counter
			if p.Failed { // its retry may be anywhere
				last++
			}
			hash = cmp.Or(hash, usual)

			switch stream, ours := numbering.Stream(a.names[hash], a.database); {
			case last < 1, !ours && a.names[hash] != "":
			case hash == 0:
				left[0].add(p.Group)
			case !ours:
				left[1].add(p.Group)
			case p.Stopped: // it may be resumed at a lower number
				left[2].add(p.Group)
			case !sameGroups:
				left[3].add(p.Group)
			default:
				a.raise(ctx, stream, numbering.StoredKey(stream, p.Group), last)
			}
		}
		return a.failed
	})

	for _, u := range left {
		if u.Database, u.Consumer = r.DB.Name, r.Row.Name; u.Groups > 0 {
			a.report.Unmapped, r.unmapped = append(a.report.Unmapped, u), true
		}
	}

	return err
}

func (u *Unmapped) add(group string) {
	if u.Groups++; u.Groups == 1 {
		u.Example = group
	}
}

// sharesGroups reports whether the producer has a counter for any group as the consumer's own rule names it.
func (a *advance) sharesGroups(ctx context.Context, r *reader) (shares bool, err error) {
	err = r.EachPage(ctx, func(page []numbering.Position) error {
		var keys []string
		for _, p := range page {
			if stream, ours := numbering.Stream(a.names[p.Counter], a.database); ours && !shares {
				keys = append(keys, numbering.StoredKey(stream, p.Group))
			}
		}
		last, err := a.box.Last(ctx, keys)
		shares = shares || len(last) > 0
		return err
	})

	return shares, err
}

// reads reports false only for a consumer that is known to read other producers.
func (a *advance) reads(r *reader) bool {
	for hash := range r.seen {
		if stream, ours := numbering.Stream(a.names[hash], a.database); ours && !a.onlyCopiesOwn(stream) {
			return true
		}
	}

	return len(r.seen) == 0 || r.unmapped || slices.ContainsFunc(r.Topics, a.owns)
}
