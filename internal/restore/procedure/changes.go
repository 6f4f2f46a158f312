package procedure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// flagsOf returns the part of a command that declares the same. The times of key rules are recorded.
func flagsOf(d reconcile.Declared) []string {
	if d.BackupAt.IsZero() {
		return nil
	}

	return []string{"--backup-at", times.Exact(d.BackupAt)}
}

// lostBy chooses all that a restored database may have lost.
func (r *recoverer) lostBy(d *restored) reconcile.Selection {
	return reconcile.Selection{Database: d.Name, Restored: true, Declared: r.Declared}
}

// consumers returns those of the restored databases, and the scope of the whole system.
func (r *recoverer) consumers(ctx context.Context) ([]*reconcile.Comparison, *reconcile.Scope, error) {
	sc, err := reconcile.Open(ctx, r.System, reconcile.Selection{})
	if err != nil {
		return nil, nil, err
	}
	other := func(c *reconcile.Comparison) bool { return !slices.Contains(r.Restored, c.Database) }

	return slices.DeleteFunc(slices.Clone(sc.Comparisons), other), sc, nil
}

// dateRules checks the declared times of key rules. With record, it writes them down for each later comparison.
func (r *recoverer) dateRules(ctx context.Context, record bool) error {
	for _, name := range slices.Sorted(maps.Keys(r.KeyRuleChanges)) {
		all, _, err := r.consumers(ctx)
		if err != nil {
			return err
		}

		times := r.KeyRuleChanges[name]
		i := slices.IndexFunc(all, func(c *reconcile.Comparison) bool { return c.Consumer == name && len(c.FormerRules) >= len(times) })
		if i < 0 {
			return advice.Errorf("no restored consumer %q has %s of its key rule: check the name, or repeat the "+
				"change first: %s",
				name, advice.Plural(len(times), "change"), advice.InboxAcceptKeyRule.With("CONSUMER", "RULE").Why())
		}
		if !record {
			continue
		}
		detail := audit.KeyRuleTimes(times).Detail()
		err = all[i].Site.Audit.Record(ctx, r.Note.Who, r.Note.Why, audit.ActionKeyRuleTimes, name, detail)
		if err != nil {
			return all[i].Site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// moves keeps the services held while they lack messages of their former queues, which are older than the others.
func (r *recoverer) moves(ctx context.Context) error {
	if len(r.consuming()) == 0 {
		return nil
	}

	for _, d := range r.sites { // the new version may read other topics than the backup's
		if err := d.readTopics(ctx); err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
	}
	before := r.problems
	if err := r.verifyMoves(ctx); err != nil || r.problems == before {
		return err
	}

	return fmt.Errorf("%w: replay what went to the former queues first", ErrUnfinished)
}

// verifyMoves sends nothing itself: a former topic may have gone on for other consumers, or beside the new one.
func (r *recoverer) verifyMoves(ctx context.Context) error {
	if r.LostBroker || slices.Contains(r.Skip, stepMoves) {
		return nil
	}
	all, sc, err := r.consumers(ctx)
	if all = slices.DeleteFunc(all, func(c *reconcile.Comparison) bool { return len(c.FormerQueues) == 0 }); len(all) == 0 {
		return err
	}
	topics, err := sc.TopicsUntil(ctx, r.lostAt())
	if err != nil {
		return err
	}

	slices.SortStableFunc(topics, func(a, b reconcile.KeptTopic) int { return a.Oldest.Compare(b.Oldest) })
	for _, t := range topics {
		for _, c := range all {
			if !c.MovedFrom(t.SentTopic) {
				continue
			}
			if err := r.verifyMove(ctx, c, t); err != nil {
				return err
			}
		}
	}

	return nil
}

func (r *recoverer) verifyMove(ctx context.Context, c *reconcile.Comparison, t reconcile.KeptTopic) error {
	sel := reconcile.Selection{
		Database: c.Database, Consumer: c.Consumer, Topics: []string{t.Topic}, From: []string{t.Producer},
		Until: t.Newest.Add(time.Millisecond), Restored: true, Declared: r.Declared,
	}
	lacks := func(_ *replay.Plan, m *reconcile.Kept) bool {
		return m.Broker == t.Broker && m.State != reconcile.Retrying
	}
	plan, err := replay.Run(ctx, r.System, sel, replay.Config{DryRun: true, Force: r.Force, Only: lacks})
	if err = cmp.Or(asUnfinished(plan, err), plan.Unread()); err != nil || plan.Plans[0].Planned == 0 {
		return err
	}

	one, since := plan.Plans[0], time.Time{}
	if one.Since.Before(one.Cutoff) {
		since = r.BackupAt
	}
	replay := one.ReplayCommand(since)
	if r.Force {
		replay = replay.Flags("--force")
	}
	r.reportf(Left, "%s has moved to another queue, and lacks %s of %s. Send them, with an earlier --until if it had "+
		"stopped reading them before: %s If the rest is not meant for it: %s",
		c.Consumer, advice.Plural(one.Planned, "message"), t, replay.Why(), r.command("--skip", stepMoves))

	return nil
}

// unread reports the topics without a consumer: the backup does not know one that was added or moved since.
func (r *recoverer) unread(ctx context.Context) error {
	consuming := r.withConsumers()
	if len(consuming) == 0 || slices.Contains(r.Skip, r.step) {
		return nil
	}
	_, sc, err := r.consumers(ctx)
	if err != nil {
		return err
	}
	topics, err := sc.TopicsUntil(ctx, r.lostAt())

	var names []string
	for _, t := range topics {
		read := slices.ContainsFunc(sc.Comparisons, func(c *reconcile.Comparison) bool { return c.Reads(t.SentTopic) || c.MovedFrom(t.SentTopic) })
		if own := len(consuming) == 1 && consuming[0].Name == t.Producer; !read && !own {
			names = append(names, t.String())
		}
	}
	if len(names) > 0 {
		r.accept("--skip", r.step)
		r.reportf(Left, "No known consumer reads %s. If %s did after the backup, repeat that change, start its "+
			"latest version, and send them: %s Then, or if it did not: %s",
			strings.Join(names, ", "), namesOf(consuming),
			advice.Replay.With("CONSUMER").Flag("--topic", "TOPIC").Flag("--from", "PRODUCER").Why(),
			r.command("--skip", r.step))
	}

	return err
}

// lostAt is the time of the latest restore.
func (r *recoverer) lostAt() (at time.Time) {
	for _, d := range r.sites {
		at = times.Later(at, d.restore.At)
	}

	return at
}

// verifyRules reports the messages that were replayed under a former key rule, although they were still queued.
func (r *recoverer) verifyRules(ctx context.Context) error {
	if r.LostBroker {
		return nil
	}
	all, _, err := r.consumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range all {
		for _, f := range c.FormerRules {
			if !f.Declared || f.Rule == nil || c.NotCompared != nil {
				continue
			}
			keys, err := c.ClaimedTwice(ctx, f)
			if err != nil {
				return c.Site.Unreachable(system.PartDatabase, err)
			}
			if len(keys) > 0 {
				r.reportf(Left, "%s: %s ran under both key rules, because %s is too late for the change, such as %s. Repair what was doubled.",
					c.Consumer, advice.Plural(len(keys), "message"), times.Stamp(f.Until), strings.Join(keys[:min(len(keys), maxExamples)], ", "))
			}
		}
	}

	return nil
}
