package redriving

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// planRuns returns the runs of one table: the one of table, or one for each queue. If none can begin, it returns the
// plan of the whole with its faults. whose knows the consumers of the letters.
func planRuns(ctx context.Context, a *invocation.App, whose *databases.Letters, table planned, dryRun, collecting bool) ([]planned, error) {
	var whole planned
	runs, stay, err := letters.InRuns(ctx, &table.letters.System, table.config.Filter, func(f dlq.Filter) (p planned, err error) {
		p = table
		p.config.Filter = f
		if p.via, err = sender(ctx, a, whose, f, dryRun); err != nil {
			return p, err
		}
		if err := plan(ctx, a, &p, dryRun, collecting); err != nil {
			return p, err
		}

		if f.Queue == table.config.Filter.Queue {
			whole = p
		} else {
			p.queue = f.Queue
		}
		return p, p.Refusal()
	})
	if errors.Is(err, letters.ErrNotSent) && len(whole.Faults) > 0 {
		return []planned{whole}, nil
	}
	if err != nil {
		return nil, err
	}

	// The command waits for a missing instance until --timeout, which must not delay the other queues.
	attended := slices.DeleteFunc(slices.Clone(runs), planned.LacksInstance)
	unattended := slices.DeleteFunc(runs, func(p planned) bool { return !p.LacksInstance() })
	runs = slices.Concat(attended, unattended)

	last := &runs[len(runs)-1]
	last.Warnings = append(last.Warnings, stay...)
	last.Incomplete = last.Incomplete || len(stay) > 0

	return runs, nil
}

// collectForRamp is CollectFirst, except for the letters that their service collects and sends.
func collectForRamp(ctx context.Context, a *invocation.App, l *databases.Letters, f dlq.Filter) error {
	if url, _ := brokers.URL(a); url == "" {
		return nil
	}

	type collection struct {
		filter dlq.Filter
		from   *brokers.Broker
	}
	all, _, err := letters.InRuns(ctx, &l.System, f, func(f dlq.Filter) (collection, error) {
		via, err := sender(ctx, a, l, f, false)
		return collection{f, via.Broker}, err
	})
	if err != nil {
		return err
	}

	for _, c := range all {
		if c.from == nil {
			continue
		}
		if err := CollectFirst(ctx, a, l, c.from, c.filter); err != nil {
			return letters.NotSentError{Why: err}
		}
	}

	return nil
}

// sendAll runs the plans one after the other. A queue that is busy or has no instance does not hold up the others.
func sendAll(ctx context.Context, a *invocation.App, plans []planned) error {
	if len(plans) == 1 {
		_, err := send(ctx, a, plans[0])
		return err
	}

	var left error
	for i, p := range plans {
		if p.queue != "" {
			a.Out.Linef("Queue %s:", report.Printable(p.queue))
		}

		done, err := send(ctx, a, p)
		if !done {
			for _, rest := range plans[i+1:] {
				a.Stderr.Linef("sekali: %snot begun: a new redrive finds its %s again",
					rest.system.Prefix(), advice.Plural(rest.Plan.Looked, "letter"))
			}
			return err
		}

		if err != nil && !errors.Is(err, errLettersStay) {
			a.Stderr.Linef("sekali: %s", source.Sentence(err))
			err = errLettersStay
		}
		left = cmp.Or(left, err)
	}

	return left
}

// errLettersStay ends a redrive that has printed why it did not send some letters.
var errLettersStay = exit.Leftf("some letters stay, see above")
