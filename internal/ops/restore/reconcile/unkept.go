package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// UnkeptPeriod spans the messages that a producer sent to a topic without keeping them, by the consumer's clock.
type UnkeptPeriod struct {
	from         *producer
	topic        string
	since, Until time.Time
}

// Producer returns the database that has sent the messages.
func (u UnkeptPeriod) Producer() *Site { return u.from.site }

func (u UnkeptPeriod) String() string {
	return fmt.Sprintf("%s sent %q without KeepSent between %s and %s",
		u.from.name, u.topic, times.Stamp(u.since), times.Stamp(times.RoundUp(u.Until)))
}

// unkept returns the consumer's periods that overlap the time from since to until. A zero until is no limit.
func (c *Comparison) unkept(ctx context.Context, since, until time.Time) (all []UnkeptPeriod, err error) {
	for _, p := range c.producers {
		for _, topic := range c.Topics {
			recorded, err := p.site.Store.Unkept(ctx, topic)
			if err != nil {
				return nil, p.site.Unreachable(system.PartDatabase, err)
			}

			period := UnkeptPeriod{from: p, topic: topic}
			for _, u := range recorded {
				first := u.Since.Add(p.behind)
				last := u.Until.Add(p.behind)
				if c.reaches(u.Broker) && last.After(since) && (until.IsZero() || first.Before(until)) {
					period.since = cmp.Or(period.since, first)
					period.Until = times.Later(period.Until, last)
				}
			}
			if !period.Until.IsZero() {
				all = append(all, period)
			}
		}
	}

	return all, nil
}

// noteUnkept names the messages that the comparison could not see. unseen is the result of KeepingNothing.
func (c *Comparison) noteUnkept(ctx context.Context, unseen []string) error {
	for _, name := range unseen {
		c.Notef("%s has no sent message on record: if it sends to this consumer, check that it sets KeepSent", name)
	}
	if c.Selection.PeriodsReported {
		return nil
	}

	periods, err := c.unkept(ctx, c.Since, c.Selection.Until)
	for _, period := range periods {
		c.Notef("%s: it is unknown whether those messages arrived", period.String())
	}

	return err
}

// KeepingNothing names the chosen databases that have an outbox, but show no sign of KeepSent.
func (sc *Scope) KeepingNothing(ctx context.Context) (names []string) {
	for _, d := range sc.system.Databases {
		if d.Outbox == nil || !sc.sel.takesDatabase(d.Name) ||
			slices.ContainsFunc(sc.Unread, func(u system.Unknown) bool { return u.Name == d.Name }) {
			continue
		}
		if !slices.ContainsFunc(sc.producers, func(p *producer) bool { return p.name == d.Name && p.keeps(ctx) }) {
			names = append(names, d.Name)
		}
	}

	return names
}

// keeps reports whether the producer shows a sign of KeepSent.
func (p *producer) keeps(ctx context.Context) bool {
	if p.Last > 0 {
		return true
	}
	all, _ := p.site.Store.Subscriptions(ctx) // unread ones are no sign

	return slices.ContainsFunc(all, func(sub recovery.Subscription) bool { return !sub.DerivesSince.IsZero() })
}

// LossTimes bound what a restore or a lost broker has taken. A zero time is unknown.
type LossTimes struct {
	// Intact is a time before the loss, and Over a time after it.
	Intact, Over time.Time
	// CaughtUp says that consumers had handled what was sent before Intact, unless a kept message shows a backlog.
	CaughtUp bool
}

// UnkeptIn returns the periods that the consumer had not passed before a loss. A queue delivers in order, so the claim
// of a kept message vouches for the unkept messages before it.
func (c *Comparison) UnkeptIn(ctx context.Context, l LossTimes) ([]UnkeptPeriod, error) {
	if c.NotCompared != nil {
		return nil, nil
	}
	if err := c.readClocks(ctx); err != nil {
		return nil, err
	}
	if all, err := c.unkept(ctx, c.Since, l.Over); len(all) == 0 {
		return nil, err
	}

	passed := c.Since
	backlog := false
	err := c.walk(ctx, c.start(), c.needsBodies(), func(page []*Kept) error {
		for _, m := range page {
			switch {
			case backlog, m.LocalAt.Before(c.Since), m.LocalAt.After(l.Intact):
			case m.State == Processed && !m.claimed.After(l.Intact):
				passed = m.LocalAt
			case m.State == Processed, !m.State.Accounted() && m.State != Retrying:
				backlog = true
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if l.CaughtUp && !backlog && !c.Registration.Paused() {
		passed = times.Later(passed, l.Intact)
	}

	return c.unkept(ctx, passed, l.Over)
}
