package main

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// planned is one run of a redrive, before it begins.
type planned struct {
	letters.Preflight

	letters *openLetters
	system  *system.System
	via     sender
	config  dlq.RedriveConfig
	shown   letters.Choice // its Filter is that of config
	queue   string         // set if the redrive of the table has a run for each queue
}

// redrive makes a plan for each table, checks the queues, asks once, sends, and prints the results.
func (a *app) redrive(ctx context.Context, f redriveFlags) error {
	if err := f.readConfig(a); err != nil {
		return err
	}
	if err := f.requireChoice(); err != nil && !f.dryRun {
		return err
	}
	l, err := a.letters(ctx)
	if err != nil {
		return err
	}
	plans, err := a.planAll(ctx, l, f)
	if err != nil {
		return err
	}

	if f.dryRun {
		for _, p := range plans {
			err = cmp.Or(err, a.dryRun(p.Preflight, p.letters.Label(p.letters.Name)))
		}
		return err
	}
	if err := a.approve(ctx, plans, !f.chooses()); err != nil {
		return err
	}

	for i := range plans {
		if err := a.confirmPlan(ctx, &plans[i]); err != nil {
			return err
		}
	}

	return a.sendAll(ctx, plans)
}

// confirmPlan binds a run to the plan to which the operator has agreed, and names the letters that have changed since.
func (a *app) confirmPlan(ctx context.Context, p *planned) (err error) {
	p.config.Planned = p.Plan.Looked
	if !a.canAsk() {
		return nil
	}

	if err := p.shown.Confirm(ctx); err != nil {
		return letters.NotSentError{Why: p.letters.explain(err)}
	}
	p.config.Remark = p.shown.LeftOut(p.shown.Found - p.shown.Unchanged)
	if p.config.Remark != "" {
		a.stderr.Linef("sekali: %s", p.config.Remark)
	}
	p.config, err = letters.AsPlanned(p.config, p.Plan)

	return err
}

// keepConflicts limits --as-new without --verdict to conflicts, and says how many chosen letters that leaves out.
func (a *app) keepConflicts(ctx context.Context, all []letters.Choice) (others int64, err error) {
	for i := range all {
		c := &all[i]
		f := c.Within(letters.Sendable...)
		f.Limit = 0
		f.Verdicts = slices.DeleteFunc(dlq.Verdicts(), func(v dlq.Verdict) bool { return v == dlq.Conflict })
		n, err := c.Letters.Count(ctx, f)
		if err != nil {
			return 0, err
		}
		others += n
		c.Filter.Verdicts = []dlq.Verdict{dlq.Conflict}
	}

	if others > 0 {
		a.stderr.Linef("sekali: warning: --as-new takes only conflicts, so it leaves out %s: to take others, "+
			"name their verdict with --verdict", plural(others, "letter"))
	}

	return others, nil
}

// planAll returns the plans of the tables that have chosen letters, or else one that is empty.
func (a *app) planAll(ctx context.Context, l *openLetters, f redriveFlags) (plans []planned, err error) {
	if f.config.AsNew && l.shared && a.flags.in == l.Name && len(l.inboxes) > 0 {
		return nil, usagef("--as-new must look for copies in the services' own tables: leave out --in, and choose by ids such as %s:7", l.Name)
	}

	all, err := a.choose(ctx, l, f.filter, dlq.Waiting, dlq.Sending)
	if err != nil {
		return nil, err
	}
	collects := f.config.Ramp && len(all[0].Filter.IDs) == 0
	if collects && !f.dryRun {
		if err := a.collectForRamp(ctx, l, all[0].Filter); err != nil {
			return nil, err
		}
	}

	var otherVerdicts int64
	if f.config.AsNew && len(f.Verdicts) == 0 {
		if otherVerdicts, err = a.keepConflicts(ctx, all); err != nil {
			return nil, l.explain(err)
		}
	}

	found, n, err := letters.Bound(ctx, all, dlq.Waiting, dlq.Sending)
	for _, c := range found {
		if err == nil && f.config.AsNew {
			err = c.CheckAsNew(ctx)
		}
	}
	if err != nil {
		return nil, l.explain(err)
	}
	for i, c := range all { // in a dry run, letters are still in their queues
		if collects && f.dryRun && !slices.ContainsFunc(found, func(o letters.Choice) bool { return o.Name == c.Name }) &&
			(l.StandIn || i == 0) && (f.Limit == 0 || n < int64(f.Limit)) {
			found = append(found, c)
		}
	}

	var empty []planned
	for _, c := range found {
		p := planned{letters: l.part(c.System), config: f.config}
		p.config.Filter = c.Filter
		if f.Limit > 0 { // plan finds the last letter within the limit, when it knows the virtual host
			p.config.Filter.UpTo = 0
		}
		whose := p.letters
		if n == 0 { // only the whole knows every consumer
			whose = l
		}
		runs, err := a.planRuns(ctx, whose, p, f.dryRun, collects && f.dryRun && (l.StandIn || c.Name == l.Name))
		if err != nil {
			return nil, err
		}

		for _, p := range runs {
			if p.Plan.Looked+p.Uncollected > 0 || len(c.Filter.IDs) > 0 || p.Incomplete {
				plans = append(plans, p)
			} else {
				empty = append(empty, p)
			}
		}
	}
	if len(plans) == 0 {
		plans = empty[:1]
	}
	if otherVerdicts > 0 && len(f.refs) > 0 { // the operator has named letters that stay
		plans[0].Incomplete = true
	}
	noteUnassigned(ctx, l, f.Filter, plans)

	return plans, a.ifNothingPlanned(ctx, l, f.Filter, found, plans)
}

// noteUnassigned makes a redrive by --consumer incomplete if it misses letters of a poison queue that may be its own.
func noteUnassigned(ctx context.Context, l *openLetters, f dlq.Filter, plans []planned) {
	hasFound := slices.ContainsFunc(plans, func(p planned) bool { return p.Plan.Looked > 0 })
	f.States = letters.Sendable
	hints := names.WithoutConsumer(ctx, &l.System, f, hasFound)

	last := &plans[len(plans)-1]
	last.Incomplete = last.Incomplete || len(hints) > 0
	if hasFound { // otherwise ifNothingPlanned prints them
		last.Warnings = append(last.Warnings, hints...)
	}
}

func (a *app) plan(ctx context.Context, p *planned, dryRun, collecting bool) (err error) {
	p.config.Filter.VirtualHost = p.via.host() // the publisher reaches no other queues
	p.system = p.via.of(a.redriveSystem(ctx, p.letters, p.via.broker))
	p.shown = letters.Choice{System: p.system, Filter: p.config.Filter}
	if err := p.shown.Show(ctx, letters.Sendable...); err != nil {
		return p.letters.explain(err)
	}
	p.config.Filter = p.shown.Filter

	preflight := letters.Check
	if collecting {
		preflight = letters.CheckCollecting
	} else if a.flags.yes && !dryRun {
		preflight = p.shown.CheckUnasked
	}

	show, end := a.stderr.Progress("looking up what was processed")
	defer end()
	p.config.Progress = func(r dlq.Run) { show(r.Looked, 0) }
	if p.Preflight, err = preflight(ctx, p.system, p.config); p.via.host() == "" && p.Plan.Sent > 0 {
		p.Warnings = append(p.Warnings,
			advice.Prose("no broker was named, so this counts the letters of all virtual hosts: "+
				"a redrive sends only those of its own"))
	}

	return p.letters.explain(err)
}

// ifNothingPlanned looks for a typing mistake, and for letters that are not collected yet.
func (a *app) ifNothingPlanned(
	ctx context.Context, l *openLetters, f dlq.Filter, found []letters.Choice, plans []planned,
) error {
	if slices.ContainsFunc(plans, func(p planned) bool { return p.Plan.Looked > 0 }) {
		return nil
	}

	if plans[0].Uncollected > 0 {
		f.Key = "" // an uncollected letter may have it
	}

	err := l.known(ctx, f, found...)
	if p := plans[0]; err == nil && p.Uncollected == 0 && p.via.service == (port.Service{}) { // a service collects by itself
		err = a.left(ctx, l, f)
	}

	return l.explain(err)
}

// approve refuses all plans if one has a fault, and asks one question for their sum.
func (a *app) approve(ctx context.Context, plans []planned, all bool) error {
	var sum dlq.Counts
	var tables []letters.Choice
	var repeats []string
	for _, p := range plans {
		if err := p.Refusal(); err != nil {
			return err
		}
		sum.Sent, sum.Resolved, sum.Parked = sum.Sent+p.Plan.Sent, sum.Resolved+p.Plan.Resolved, sum.Parked+p.Plan.Parked
		if p.Repeats != "" {
			repeats = append(repeats, p.Repeats)
		}
		if last := len(tables) - 1; last >= 0 && tables[last].Name == p.system.Name {
			tables[last].Found += p.Plan.Sent
		} else {
			tables = append(tables, letters.Choice{System: p.system, Found: p.Plan.Sent})
		}
	}
	for _, p := range plans {
		for _, warning := range p.Warnings {
			a.stderr.Linef("sekali: warning: %s%s", p.system.Prefix(), warning)
		}
		if p.config.AsNew || p.config.Ramp && p.config.AcceptUnknown { // the verdict does not say why a letter stays
			for _, why := range sorted(p.Plan.Why) {
				a.stderr.Linef("sekali: warning: %s%s left out: %s", p.system.Prefix(), plural(p.Plan.Why[why], "letter"), why)
			}
		}
	}

	what := "This sends " + plural(sum.Sent, "letter") + shares(tables) + " and resolves " + plural(sum.Resolved, "letter")
	var err error
	if len(repeats) > 0 && a.canAsk() {
		err = a.confirm(ctx, what+": "+strings.Join(repeats, "; "))
	} else {
		err = a.sure(ctx, sum.Sent+sum.Resolved+sum.Parked, all, what)
	}
	if err != nil && plans[0].config.Ramp {
		return failf("no letter was sent, but some may have been collected: %w", err)
	}

	return err
}

// send runs a plan. done reports that the next run may begin, also if letters stay.
func (a *app) send(ctx context.Context, p planned) (done bool, err error) {
	b := p.via.broker
	if p.config.Ramp && b != nil {
		sub, err := b.letters()
		if err != nil {
			return false, letters.NotSentError{Why: err}
		}
		defer func() { _ = sub.Close() }()
		p.config.DeadLetters = sub
	}

	show, end := a.stderr.Progress("letters")
	p.config.Progress = a.results(dlq.Run{}, func(r dlq.Run) { show(r.Looked, p.Plan.Looked) })
	if p.config.Ramp || b == nil {
		p.config.Progress = a.sayWhyItWaits(ctx, p.system, p.config.Progress)
	}
	run, err := p.letters.Letters.Redrive(ctx, p.via.publisher(), p.config)
	end()

	done = err == nil || errors.Is(err, port.ErrNotTaken) || errors.Is(err, dlq.ErrBusy)
	if err = a.ended(ctx, p.letters, run, p.Plan.Moves, err); err == nil && p.Incomplete {
		err = errLettersStay
	}

	return done, err
}
