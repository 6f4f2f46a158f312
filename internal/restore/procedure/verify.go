package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/operate/gaps"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
)

// gapAge is how long a group may wait after its consumer has caught up, as for a retry.
const gapAge = 10 * time.Second

// handled waits until the messages of replays, or of their plans, are over.
func (r *recoverer) handled(ctx context.Context, risk string, over func(*replay.Plan, *reconcile.Kept) bool, all ...*replay.Plan) error {
	return r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var pending []advice.Text
		for _, one := range all {
			if one.Planned == 0 || one.Rest == nil {
				continue
			}
			n, retries, err := one.Outstanding(ctx, over)
			if err != nil {
				return nil, one.Site.Unreachable(system.PartDatabase, err)
			}
			if n > 0 {
				pending = append(pending, one.Lags(ctx, n, retries))
			}
		}

		return advice.Join(pending, "; "), nil
	})
}

// look plans the messages that the consumers have not accounted for, without a replay's refusals. only may be nil.
func (r *recoverer) look(ctx context.Context, sel reconcile.Selection, only func(*replay.Plan, *reconcile.Kept) bool) (replay.Replayed, error) {
	plan, err := replay.Run(ctx, r.System, sel, replay.Config{DryRun: true, Intact: true, Force: true, Only: only})
	if errors.Is(err, replay.ErrRefused) {
		err = nil
	}

	return plan, err
}

// catchUp waits for the deferred messages, and for the repeated work to reach the ordered consumers.
func (r *recoverer) catchUp(ctx context.Context) error {
	const risk = "groups that would go on by themselves may be reported"

	var selections []reconcile.Selection
	for _, d := range r.sites {
		if len(d.topics) == 0 {
			continue
		}
		selections = append(selections, reconcile.Selection{Database: d.Name})

		err := r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
			n, err := d.store.Deferred(ctx)
			if n == 0 {
				return nil, err
			}
			return advice.Textf("The relay of %s has yet to send %s.",
				d.Name, advice.Plural(n, "deferred message")), err
		})
		if err != nil {
			return err
		}
	}
	for _, reader := range r.readers {
		selections = append(selections, reconcile.Selection{Database: reader.Database, Consumer: reader.Consumer})
	}

	for _, sel := range selections {
		plan, err := r.look(ctx, sel, nil)
		if err != nil {
			return err
		}
		if r.missing = slices.ContainsFunc(plan.Consumers, func(c replay.ReplayedTo) bool { return c.Missing+c.Unnamed > 0 }); r.missing {
			return nil // they will not come, as verify says
		}

		over := func(_ *replay.Plan, m *reconcile.Kept) bool {
			return m.State.Accounted() || m.State == reconcile.Retrying
		}
		if err := r.handled(ctx, risk, over, plan.Plans...); err != nil {
			return err
		}
	}
	if len(selections) > 0 {
		r.reportf(Result, "The consumers have caught up.")
	}

	return nil
}

// reachOthers waits until the running consumers of other databases have what the restored ones sent, so that verify sees
// their conflicts.
func (r *recoverer) reachOthers(ctx context.Context, risk string) error {
	only := func(one *replay.Plan, m *reconcile.Kept) bool {
		return slices.Contains(r.Restored, m.From.ProducerName) && !slices.Contains(r.Restored, one.Database) &&
			one.State.Stopped == "" && m.State != reconcile.Missing && !m.At.Before(m.From.Site.Restore.At)
	}
	plan, err := r.look(ctx, reconcile.Selection{}, only)
	if err != nil {
		return err
	}

	over := func(_ *replay.Plan, m *reconcile.Kept) bool {
		return m.State.Accounted() || m.State == reconcile.Retrying
	}

	return r.handled(ctx, risk, over, plan.Plans...)
}

// gaps releases the groups of the restored consumers and their readers whose missing messages exist nowhere.
func (r *recoverer) gaps(ctx context.Context) error {
	if r.missing {
		return nil
	}

	var stuck []gaps.Selection
	for _, d := range r.Databases {
		consumers, err := r.stuckIn(ctx, d)
		if err != nil {
			return d.Unreachable(system.PartOrdering, err)
		}
		for _, name := range consumers {
			stuck = append(stuck, gaps.Selection{Database: d.Name, Consumer: name, MinAge: gapAge})
		}
	}
	if len(stuck) == 0 {
		r.reportf(Result, "No ordered group waits.")
	}

	for _, sel := range stuck {
		if err := r.release(ctx, sel); err != nil {
			return err
		}
	}

	return nil
}

// stuckIn returns the affected consumers with a group that waits now, and still does after gapAge.
func (r *recoverer) stuckIn(ctx context.Context, d system.Database) (names []string, err error) {
	if d.Order == nil || d.Inbox == nil {
		return nil, nil
	}
	now, err := d.Inbox.Clock(ctx)
	if err != nil {
		return nil, err
	}

	for end := time.Now().Add(gapAge); ; names = nil {
		all, err := d.Order.Stats(ctx)
		for _, s := range all {
			reads := slices.ContainsFunc(r.readers, func(o groups.Reader) bool { return o.Database == d.Name && o.Consumer == s.Consumer })
			if s.Since.Before(now) && (reads || slices.Contains(r.Restored, d.Name)) {
				names = append(names, s.Consumer)
			}
		}
		if err != nil || len(names) == 0 || time.Now().After(end) {
			return names, err
		}
		if err := backoff.Sleep(ctx, lookEvery); err != nil {
			return nil, err
		}
	}
}

func (r *recoverer) release(ctx context.Context, sel gaps.Selection) error {
	released, err := gaps.Release(ctx, r.System, sel, true, r.Note)
	if err != nil {
		return err
	}

	if n, _ := released.Total(); n > 0 {
		what := fmt.Sprintf("%s of %s continue without messages that no database has", advice.Plural(n, "group"), sel.Consumer)
		if r.Release == nil || !r.Release("Let "+what+", which cannot be undone") {
			r.reportf(Left, "To let %s: %s", what, advice.OrderRelease.With(sel.Consumer).Why())
		} else if released, err = gaps.Release(ctx, r.System, sel, false, r.Note); err != nil {
			return err
		} else {
			n, _ = released.Total()
			r.reportf(Result, "%s: %s released, without the missing messages.", sel.Consumer, advice.Plural(n, "group"))
		}
	}

	for _, c := range released.Consumers {
		for _, left := range c.Left {
			r.reportf(Left, "%s has %s", c.Consumer, left.Advice())
		}
	}

	return nil
}

// verify reports all that is left for an operator.
func (r *recoverer) verify(ctx context.Context) error {
	result, err := reconcile.Run(ctx, r.System, reconcile.Selection{PeriodsReported: true}, nil)
	if err != nil {
		return err
	}
	for _, p := range result.Problems() {
		r.reportf(Left, "%s", p.Text)
	}
	for _, u := range result.Unknown {
		r.reportf(Left, "%s", u)
	}
	for _, c := range result.Consumers {
		r.verifyHistory(c)
		for _, note := range c.Notes {
			if r.LostBroker || slices.Contains(r.Restored, c.Database) && !r.rereads(c) {
				r.reportf(Warning, "%s: %s", c.Consumer, note)
			}
		}
	}
	if r.missing {
		r.reportf(Left, "Messages are missing, so no group was released. If the broker has lost them: %s If a "+
			"database was restored again: %s",
			advice.Recover.Flags("--lost-broker").Why(), r.commandAt(times.RoundUp(time.Now())))
	}

	err = errors.Join(r.verifyMoves(ctx), r.verifyRules(ctx), r.verifyLogs(ctx), r.verifyCalls(ctx), r.verifyLetters(ctx))
	if err != nil {
		return err
	}
	r.summarise(result)

	return nil
}

// verifyHistory reports a consumer that the backup does not know. Only an operator knows since when it had been running.
func (r *recoverer) verifyHistory(c reconcile.Compared) {
	for _, d := range r.sites {
		if d.Name == c.Database && !d.rereads(c.Consumer) && c.Earlier > 0 &&
			c.Registered.After(d.restore.At.Add(-time.Second)) {
			r.reportf(Left, "%s is newer than the backup, so what it had handled was not replayed. Give the time of its "+
				"first deployment: %s", c.Consumer, advice.Replay.With(c.Consumer).Flag("--since", "TIME").Why())
		}
	}
}

// verifyLetters counts the letters of the affected services. Of the others, it counts those that died since the restore.
func (r *recoverer) verifyLetters(ctx context.Context) error {
	for _, t := range r.Tables() {
		var age time.Duration
		table, kinds, reopen := system.Unknown{Kind: system.LettersTable}, advice.DLQKinds, advice.DLQReopen
		if slices.ContainsFunc(r.Databases, func(d system.Database) bool { return d.Name == t.Name }) {
			table, kinds, reopen = system.Unknown{Name: t.Name}, kinds.In(t.Name), reopen.In(t.Name)
		}
		where := table.What()
		if table.Kind != system.LettersTable && !r.LostBroker && !slices.Contains(r.Restored, t.Name) &&
			!slices.ContainsFunc(r.readers, func(o groups.Reader) bool { return o.Database == t.Name }) {
			for _, d := range r.sites {
				age = max(age, time.Since(d.restore.At)+time.Second)
			}
		}

		open, err := t.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending}, MaxAge: age})
		lost, lostErr := t.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Sent}, Verdicts: []dlq.Verdict{dlq.New}, MaxAge: age})
		if table.Err = errors.Join(err, lostErr); table.Err != nil {
			return table
		}

		if open > 0 {
			doubt := ". A conflict may be a repeated event, and a letter of the backup may have been redriven or discarded since"
			if r.LostBroker {
				doubt = ""
			}
			r.reportf(Left, "%s has %s, which no replay sends%s: %s",
				where, advice.Plural(open, "dead letter"), doubt, kinds)
		}
		if err := r.explainConflicts(ctx, t.Letters, table.Name); err != nil {
			table.Err = err
			return table
		}
		if lost > 0 {
			r.reportf(Left, "%s has %s without a claim. Unless they are on their way, redrive them after: %s",
				where, advice.Plural(lost, "redriven letter"),
				reopen.Flag("--state", "sent").Flag("--verdict", "new").Why())
		}
	}

	return nil
}
