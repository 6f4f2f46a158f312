package restore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// Declared is what a restored database has forgotten, and only an operator knows. A recovery asks for it if it matters.
type Declared struct {
	// BackupAt is a time up to which the backup had handled its messages. Older ones whose claims may be purged are left out.
	BackupAt time.Time
	// KeyRuleChanges has, by consumer, when its last key rules were first changed.
	KeyRuleChanges map[string][]time.Time
}

// flags returns the part of a command that declares the same. The times of key rules are recorded.
func (d Declared) flags() []string {
	if d.BackupAt.IsZero() {
		return nil
	}

	return []string{"--backup-at", exactly(d.BackupAt)}
}

// lostBy chooses all that a restored database may have lost.
func (r *recoverer) lostBy(d *restored) Selection {
	return Selection{Database: d.Name, restored: true, declared: r.Declared}
}

// consumers returns those of the restored databases, and the scope of the whole system.
func (r *recoverer) consumers(ctx context.Context) ([]*comparison, *scope, error) {
	sc, err := newScope(ctx, r.System, Selection{})
	if err != nil {
		return nil, nil, err
	}
	other := func(c *comparison) bool { return !slices.Contains(r.Restored, c.Database) }

	return slices.DeleteFunc(slices.Clone(sc.comparisons), other), sc, nil
}

// dateRules checks the declared times of key rules. With record, it writes them down for each later comparison.
func (r *recoverer) dateRules(ctx context.Context, record bool) error {
	for _, name := range slices.Sorted(maps.Keys(r.KeyRuleChanges)) {
		all, _, err := r.consumers(ctx)
		if err != nil {
			return err
		}

		times := r.KeyRuleChanges[name]
		i := slices.IndexFunc(all, func(c *comparison) bool { return c.Consumer == name && len(c.formerRules) >= len(times) })
		if i < 0 {
			return advice.Errorf("no restored consumer %q has %s of its key rule: check the name, or repeat the "+
				"change first: %s",
				name, advice.Plural(len(times), "change"), advice.InboxAcceptKeyRule.With("CONSUMER", "RULE").Why())
		}
		if !record {
			continue
		}
		detail := audit.KeyRuleTimes(times).Detail()
		err = all[i].site.audit.Record(ctx, r.Note.Who, r.Note.Why, audit.ActionKeyRuleTimes, name, detail)
		if err != nil {
			return all[i].site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// keptTopic is what a producer has sent to a topic of a broker.
type keptTopic struct {
	recovery.SentTopic

	producer string
}

func (t keptTopic) String() string {
	if t.Broker == "" {
		return fmt.Sprintf("%q from %s", t.Topic, t.producer)
	}

	return fmt.Sprintf("%q from %s on %q", t.Topic, t.producer, t.Broker)
}

// topicsUntil returns those that had messages before a time.
func (sc *scope) topicsUntil(ctx context.Context, until time.Time) (all []keptTopic, err error) {
	for _, p := range sc.producers {
		topics, err := p.site.store.Topics(ctx, time.Time{})
		if err != nil {
			return nil, p.site.Unreachable(system.PartDatabase, err)
		}
		for _, t := range topics {
			if t.Newest.After(until) {
				t.Newest = until
			}
			if t.Oldest.Before(until) {
				all = append(all, keptTopic{t, p.name})
			}
		}
	}

	return all, nil
}

func (c *comparison) reads(t recovery.SentTopic) bool {
	return slices.Contains(c.Topics, t.Topic) && c.reaches(t.Broker)
}

// movedFrom reports that a former queue of the consumer would have got a topic that its present one does not.
func (c *comparison) movedFrom(t recovery.SentTopic) bool {
	return !c.reads(t) && slices.ContainsFunc(c.formerQueues, func(former string) bool {
		broker, queue := wire.SplitQueueName(former)
		named := func(topic string) bool {
			return topic == t.Topic || strings.Replace(c.queue, topic, t.Topic, 1) == queue
		}
		leftAddress := slices.Contains(wire.ArtemisTopics(broker, queue), t.Topic) &&
			!slices.Contains(wire.ArtemisTopics(c.broker, c.queue), t.Topic)

		return (t.Broker == "" || t.Broker == broker) && (queue == t.Topic || leftAddress || slices.ContainsFunc(c.Topics, named))
	})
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
	if all = slices.DeleteFunc(all, func(c *comparison) bool { return len(c.formerQueues) == 0 }); len(all) == 0 {
		return err
	}
	topics, err := sc.topicsUntil(ctx, r.lostAt())
	if err != nil {
		return err
	}

	slices.SortStableFunc(topics, func(a, b keptTopic) int { return a.Oldest.Compare(b.Oldest) })
	for _, t := range topics {
		for _, c := range all {
			if !c.movedFrom(t.SentTopic) {
				continue
			}
			if err := r.verifyMove(ctx, c, t); err != nil {
				return err
			}
		}
	}

	return nil
}

func (r *recoverer) verifyMove(ctx context.Context, c *comparison, t keptTopic) error {
	sel := Selection{
		Database: c.Database, Consumer: c.Consumer, Topics: []string{t.Topic}, From: []string{t.producer},
		Until: t.Newest.Add(time.Millisecond), restored: true, declared: r.Declared,
	}
	lacks := func(_ *replay, m *sent) bool { return m.Broker == t.Broker && m.fate != retrying }
	plan, err := Replay(ctx, r.System, sel, ReplayConfig{DryRun: true, Force: r.Force, only: lacks})
	if err = cmp.Or(plan.unfinished(err), plan.unread()); err != nil || plan.replays[0].planned == 0 {
		return err
	}

	one, since := plan.replays[0], time.Time{}
	if one.Since.Before(one.cutoff) {
		since = r.BackupAt
	}
	replay := one.command(since)
	if r.Force {
		replay = replay.Flags("--force")
	}
	r.reportf(Left, "%s has moved to another queue, and lacks %s of %s. Send them, with an earlier --until if it had "+
		"stopped reading them before: %s If the rest is not meant for it: %s",
		c.Consumer, advice.Plural(one.planned, "message"), t, replay.Why(), r.command("--skip", stepMoves))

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
	topics, err := sc.topicsUntil(ctx, r.lostAt())

	var names []string
	for _, t := range topics {
		read := slices.ContainsFunc(sc.comparisons, func(c *comparison) bool { return c.reads(t.SentTopic) || c.movedFrom(t.SentTopic) })
		if own := len(consuming) == 1 && consuming[0].Name == t.producer; !read && !own {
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
		at = later(at, d.restore.At)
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
		for _, f := range c.formerRules {
			if !f.declared || f.rule == nil || c.NotCompared != nil {
				continue
			}
			keys, err := c.claimedTwice(ctx, f)
			if err != nil {
				return c.site.Unreachable(system.PartDatabase, err)
			}
			if len(keys) > 0 {
				r.reportf(Left, "%s: %s ran under both key rules, because %s is too late for the change, such as %s. Repair what was doubled.",
					c.Consumer, advice.Plural(len(keys), "message"), stamp(f.until), strings.Join(keys[:min(len(keys), maxExamples)], ", "))
			}
		}
	}

	return nil
}

// claimedTwice returns the keys of the messages that got claims under a former rule and the present one since the change.
func (c *comparison) claimedTwice(ctx context.Context, f formerRule) (keys []string, err error) {
	if err := c.readClocks(ctx); err != nil {
		return nil, err
	}

	err = c.walk(ctx, c.start(), c.needsBodies(), func(page []*sent) error {
		page = slices.DeleteFunc(page, func(m *sent) bool { return !m.at.Before(f.until) || m.claimed.Before(f.accepted) })
		copies, err := (&lookup{comparison: c}).under(ctx, f, page)
		for i, old := range copies {
			if old.key != page[i].key && old.claimed.After(f.accepted) {
				keys = append(keys, shell.Word(page[i].key))
			}
		}
		return err
	})

	return keys, err
}
