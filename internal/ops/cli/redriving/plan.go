package redriving

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// planned is one run of a redrive, before it begins.
type planned struct {
	letters.Preflight

	letters *databases.Letters
	system  *system.System
	via     Sender
	config  dlq.RedriveConfig
	shown   letters.Choice // its Filter is that of config
	queue   string         // set if the redrive of the table has a run for each queue
}

// Redrive makes a plan for each table, checks the queues, asks once, sends, and prints the results.
func Redrive(ctx context.Context, a *invocation.App, f Flags) error {
	if err := f.ReadConfig(a); err != nil {
		return err
	}
	if err := f.RequireChoice(); err != nil && !f.DryRun {
		return err
	}
	l, err := databases.OpenLetters(ctx, a)
	if err != nil {
		return err
	}
	plans, err := planAll(ctx, a, l, f)
	if err != nil {
		return err
	}

	if f.DryRun {
		for _, p := range plans {
			err = cmp.Or(err, dryRun(a, p.Preflight, p.letters.Label(p.letters.Name)))
		}
		return err
	}
	if err := approve(ctx, a, plans, !f.Chooses()); err != nil {
		return err
	}

	for i := range plans {
		if err := confirmPlan(ctx, a, &plans[i]); err != nil {
			return err
		}
	}

	return sendAll(ctx, a, plans)
}

// confirmPlan binds a run to the plan to which the operator has agreed, and names the letters that have changed since.
func confirmPlan(ctx context.Context, a *invocation.App, p *planned) (err error) {
	p.config.Planned = p.Plan.Looked
	if !a.CanAsk() {
		return nil
	}

	if err := p.shown.Confirm(ctx); err != nil {
		return letters.NotSentError{Why: p.letters.Explain(err)}
	}
	p.config.Remark = p.shown.LeftOut(p.shown.Found - p.shown.Unchanged)
	if p.config.Remark != "" {
		a.Stderr.Linef("sekali: %s", p.config.Remark)
	}
	p.config, err = letters.AsPlanned(p.config, p.Plan)

	return err
}

// keepConflicts limits --as-new without --verdict to conflicts, and says how many chosen letters that leaves out.
func keepConflicts(ctx context.Context, a *invocation.App, all []letters.Choice) (others int64, err error) {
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
		a.Stderr.Linef("sekali: warning: --as-new takes only conflicts, so it leaves out %s: to take others, "+
			"name their verdict with --verdict", advice.Plural(others, "letter"))
	}

	return others, nil
}

// planAll returns the plans of the tables that have chosen letters, or else one that is empty.
func planAll(ctx context.Context, a *invocation.App, l *databases.Letters, f Flags) (plans []planned, err error) {
	if f.Config.AsNew && l.Shared && a.Flags.In == l.Name && len(l.Inboxes) > 0 {
		return nil, exit.Usagef("--as-new must look for copies in the services' own tables: leave out --in, and choose by ids such as %s:7", l.Name)
	}

	all, err := choice.Choose(ctx, a, l, f.FilterFlags, dlq.Waiting, dlq.Sending)
	if err != nil {
		return nil, err
	}
	collects := f.Config.Ramp && len(all[0].Filter.IDs) == 0
	if collects && !f.DryRun {
		if err := collectForRamp(ctx, a, l, all[0].Filter); err != nil {
			return nil, err
		}
	}

	var otherVerdicts int64
	if f.Config.AsNew && len(f.Verdicts) == 0 {
		if otherVerdicts, err = keepConflicts(ctx, a, all); err != nil {
			return nil, l.Explain(err)
		}
	}

	found, n, err := letters.Bound(ctx, all, dlq.Waiting, dlq.Sending)
	for _, c := range found {
		if err == nil && f.Config.AsNew {
			err = c.CheckAsNew(ctx)
		}
	}
	if err != nil {
		return nil, l.Explain(err)
	}
	for i, c := range all { // in a dry run, letters are still in their queues
		if collects && f.DryRun && !slices.ContainsFunc(found, func(o letters.Choice) bool { return o.Name == c.Name }) &&
			(l.StandIn || i == 0) && (f.Limit == 0 || n < int64(f.Limit)) {
			found = append(found, c)
		}
	}

	var empty []planned
	for _, c := range found {
		p := planned{letters: l.Part(c.System), config: f.Config}
		p.config.Filter = c.Filter
		if f.Limit > 0 { // plan finds the last letter within the limit, when it knows the virtual host
			p.config.Filter.UpTo = 0
		}
		whose := p.letters
		if n == 0 { // only the whole knows every consumer
			whose = l
		}
		runs, err := planRuns(ctx, a, whose, p, f.DryRun, collects && f.DryRun && (l.StandIn || c.Name == l.Name))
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
	if otherVerdicts > 0 && len(f.Refs) > 0 { // the operator has named letters that stay
		plans[0].Incomplete = true
	}
	noteUnassigned(ctx, l, f.Filter, plans)

	return plans, ifNothingPlanned(ctx, a, l, f.Filter, found, plans)
}

// noteUnassigned makes a redrive by --consumer incomplete if it misses letters of a poison queue that may be its own.
func noteUnassigned(ctx context.Context, l *databases.Letters, f dlq.Filter, plans []planned) {
	hasFound := slices.ContainsFunc(plans, func(p planned) bool { return p.Plan.Looked > 0 })
	f.States = letters.Sendable
	hints := names.WithoutConsumer(ctx, &l.System, f, hasFound)

	last := &plans[len(plans)-1]
	last.Incomplete = last.Incomplete || len(hints) > 0
	if hasFound { // otherwise ifNothingPlanned prints them
		last.Warnings = append(last.Warnings, hints...)
	}
}

func plan(ctx context.Context, a *invocation.App, p *planned, dryRun, collecting bool) (err error) {
	p.config.Filter.VirtualHost = p.via.host() // the publisher reaches no other queues
	p.system = p.via.Of(redriveSystem(ctx, a, p.letters, p.via.Broker))
	p.shown = letters.Choice{System: p.system, Filter: p.config.Filter}
	if err := p.shown.Show(ctx, letters.Sendable...); err != nil {
		return p.letters.Explain(err)
	}
	p.config.Filter = p.shown.Filter

	preflight := letters.Check
	if collecting {
		preflight = letters.CheckCollecting
	} else if a.Flags.Yes && !dryRun {
		preflight = p.shown.CheckUnasked
	}

	show, end := a.Stderr.Progress("looking up what was processed")
	defer end()
	p.config.Progress = func(r dlq.Run) { show(r.Looked, 0) }
	if p.Preflight, err = preflight(ctx, p.system, p.config); p.via.host() == "" && p.Plan.Sent > 0 {
		p.Warnings = append(p.Warnings,
			advice.Prose("no broker was named, so this counts the letters of all virtual hosts: "+
				"a redrive sends only those of its own"))
	}

	return p.letters.Explain(err)
}

// ifNothingPlanned looks for a typing mistake, and for letters that are not collected yet.
func ifNothingPlanned(
	ctx context.Context, a *invocation.App, l *databases.Letters, f dlq.Filter, found []letters.Choice, plans []planned,
) error {
	if slices.ContainsFunc(plans, func(p planned) bool { return p.Plan.Looked > 0 }) {
		return nil
	}

	if plans[0].Uncollected > 0 {
		f.Key = "" // an uncollected letter may have it
	}

	err := l.Known(ctx, f, found...)
	if p := plans[0]; err == nil && p.Uncollected == 0 && p.via.service == (port.Service{}) { // a service collects by itself
		err = views.Left(ctx, a, l, f)
	}

	return l.Explain(err)
}

// approve refuses all plans if one has a fault, and asks one question for their sum.
func approve(ctx context.Context, a *invocation.App, plans []planned, all bool) error {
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
			a.Stderr.Linef("sekali: warning: %s%s", p.system.Prefix(), warning)
		}
		if p.config.AsNew || p.config.Ramp && p.config.AcceptUnknown { // the verdict does not say why a letter stays
			for _, why := range views.Sorted(p.Plan.Why) {
				a.Stderr.Linef("sekali: warning: %s%s left out: %s", p.system.Prefix(), advice.Plural(p.Plan.Why[why], "letter"), why)
			}
		}
	}

	what := "This sends " + advice.Plural(sum.Sent, "letter") + choice.Shares(tables) + " and resolves " + advice.Plural(sum.Resolved, "letter")
	var err error
	if len(repeats) > 0 && a.CanAsk() {
		err = a.Confirm(ctx, what+": "+strings.Join(repeats, "; "))
	} else {
		err = a.Sure(ctx, sum.Sent+sum.Resolved+sum.Parked, all, what)
	}
	if err != nil && plans[0].config.Ramp {
		return exit.Failf("no letter was sent, but some may have been collected: %w", err)
	}

	return err
}

// send runs a plan. done reports that the next run may begin, also if letters stay.
func send(ctx context.Context, a *invocation.App, p planned) (done bool, err error) {
	b := p.via.Broker
	if p.config.Ramp && b != nil {
		sub, err := Letters(b)
		if err != nil {
			return false, letters.NotSentError{Why: err}
		}
		defer func() { _ = sub.Close() }()
		p.config.DeadLetters = sub
	}

	show, end := a.Stderr.Progress("letters")
	p.config.Progress = Results(a, dlq.Run{}, func(r dlq.Run) { show(r.Looked, p.Plan.Looked) })
	if p.config.Ramp || b == nil {
		p.config.Progress = SayWhyItWaits(ctx, a, p.system, p.config.Progress)
	}
	run, err := p.letters.Letters.Redrive(ctx, p.via.Publisher(), p.config)
	end()

	done = err == nil || errors.Is(err, port.ErrNotTaken) || errors.Is(err, dlq.ErrBusy)
	if err = Ended(ctx, a, p.letters, run, p.Plan.Moves, err); err == nil && p.Incomplete {
		err = errLettersStay
	}

	return done, err
}
