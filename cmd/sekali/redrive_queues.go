package main

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// planRuns returns the runs of one table: the one of table, or one for each queue. If none can begin, it returns the
// plan of the whole with its faults. whose knows the consumers of the letters.
func (a *app) planRuns(ctx context.Context, whose *openLetters, table planned, dryRun, collecting bool) ([]planned, error) {
	var whole planned
	runs, stay, err := letters.InRuns(ctx, &table.letters.System, table.config.Filter, func(f dlq.Filter) (p planned, err error) {
		p = table
		p.config.Filter = f
		if p.via, err = a.sender(ctx, whose, f, dryRun); err != nil {
			return p, err
		}
		if err := a.plan(ctx, &p, dryRun, collecting); err != nil {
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

// collectForRamp is collectFirst, except for the letters that their service collects and sends.
func (a *app) collectForRamp(ctx context.Context, l *openLetters, f dlq.Filter) error {
	if url, _ := a.brokerURL(); url == "" {
		return nil
	}

	type collection struct {
		filter dlq.Filter
		from   *broker
	}
	all, _, err := letters.InRuns(ctx, &l.System, f, func(f dlq.Filter) (collection, error) {
		via, err := a.sender(ctx, l, f, false)
		return collection{f, via.broker}, err
	})
	if err != nil {
		return err
	}

	for _, c := range all {
		if c.from == nil {
			continue
		}
		if err := a.collectFirst(ctx, l, c.from, c.filter); err != nil {
			return letters.NotSentError{Why: err}
		}
	}

	return nil
}

// sendAll runs the plans one after the other. A queue that is busy or has no instance does not hold up the others.
func (a *app) sendAll(ctx context.Context, plans []planned) error {
	if len(plans) == 1 {
		_, err := a.send(ctx, plans[0])
		return err
	}

	var left error
	for i, p := range plans {
		if p.queue != "" {
			a.out.Linef("Queue %s:", report.Printable(p.queue))
		}

		done, err := a.send(ctx, p)
		if !done {
			for _, rest := range plans[i+1:] {
				a.stderr.Linef("sekali: %snot begun: a new redrive finds its %s again",
					rest.system.Prefix(), plural(rest.Plan.Looked, "letter"))
			}
			return err
		}

		if err != nil && !errors.Is(err, errLettersStay) {
			a.stderr.Linef("sekali: %s", source.Sentence(err))
			err = errLettersStay
		}
		left = cmp.Or(left, err)
	}

	return left
}

// errLettersStay ends a redrive that has printed why it did not send some letters.
var errLettersStay = leftf("some letters stay, see above")
