package letters

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// namedRepeats limits the IDs in a sentence. A dry run's JSON has all.
const namedRepeats = 20

// warnRepeats sets Repeats.
func (p *Preflight) warnRepeats(s *system.System) {
	all := p.Plan.Repeats
	if len(all) == 0 {
		return
	}

	var refs []string
	for _, id := range all[:min(len(all), namedRepeats)] {
		refs = append(refs, s.Ref("", id))
	}
	if len(all) > namedRepeats {
		refs = append(refs, fmt.Sprintf("and %d more", len(all)-namedRepeats))
	}
	p.Repeats = fmt.Sprintf("%s can take effect a second time (%s)", advice.Plural(len(all), "letter"), strings.Join(refs, ", "))

	p.Warnings = append(p.Warnings, advice.Textf("%s: see %s", p.Repeats, advice.DLQShow.ID(refs[0])))
}

// checkNotMade refuses a letter that died as an uncertain call, which has since been resolved as not made. AsNew goes by
// the letter, and would give it a new key.
func (p *Preflight) checkNotMade(ctx context.Context, s *system.System, f dlq.Filter) error {
	f.States = []dlq.State{dlq.Waiting}
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return err
		}
		if !errortext.Failure(l.Error).Uncertain() || !slices.Contains(p.Plan.Repeats, l.ID) {
			continue
		}

		call, err := callOf(ctx, s, l)
		if err != nil {
			return err
		}
		if call.State == "open" && call.First.IsZero() {
			id := s.Ref("", l.ID)
			p.Faults = append(p.Faults, advice.Textf(
				"the call of letter %s was not made, and under a new key a resend would make it twice: %s",
				id, advice.DLQRedrive.ID(id).Why()))

			return nil
		}
	}

	return nil
}

// callOf returns the ledger's row for the key of a letter, or the zero Call.
func callOf(ctx context.Context, s *system.System, l *dlq.Letter) (calls.Call, error) {
	for _, d := range s.Databases {
		if d.Calls == nil || l.Key == "" {
			continue
		}

		all, err := d.Calls.List(ctx, calls.Filter{Key: l.Key})
		if err != nil {
			return calls.Call{}, d.Unreachable(system.PartCalls, err)
		}
		for _, call := range all {
			if call.Consumer == l.Consumer {
				return call, nil
			}
		}
	}

	return calls.Call{}, nil
}
