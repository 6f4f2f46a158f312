package restore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// unkeptPeriod spans the messages that a producer sent to a topic without keeping them, by the consumer's clock.
type unkeptPeriod struct {
	from         *producer
	topic        string
	since, until time.Time
}

func (u unkeptPeriod) String() string {
	return fmt.Sprintf("%s sent %q without KeepSent between %s and %s",
		u.from.name, u.topic, stamp(u.since), stamp(wholeSecond(u.until)))
}

// unkept returns the consumer's periods that overlap the time from since to until. A zero until is no limit.
func (c *comparison) unkept(ctx context.Context, since, until time.Time) (all []unkeptPeriod, err error) {
	for _, p := range c.producers {
		for _, topic := range c.Topics {
			recorded, err := p.site.store.Unkept(ctx, topic)
			if err != nil {
				return nil, p.site.Unreachable(system.PartDatabase, err)
			}

			period := unkeptPeriod{from: p, topic: topic}
			for _, u := range recorded {
				first, last := u.Since.Add(p.behind), u.Until.Add(p.behind)
				if c.reaches(u.Broker) && last.After(since) && (until.IsZero() || first.Before(until)) {
					period.since, period.until = cmp.Or(period.since, first), later(period.until, last)
				}
			}
			if !period.until.IsZero() {
				all = append(all, period)
			}
		}
	}

	return all, nil
}

// noteUnkept names the messages that the comparison could not see. unseen is the result of keepingNothing.
func (c *comparison) noteUnkept(ctx context.Context, unseen []string) error {
	for _, name := range unseen {
		c.notef("%s has no sent message on record: if it sends to this consumer, check that it sets KeepSent", name)
	}
	if c.sel.periodsReported {
		return nil
	}

	periods, err := c.unkept(ctx, c.Since, c.sel.Until)
	for _, period := range periods {
		c.notef("%s: it is unknown whether those messages arrived", period.String())
	}

	return err
}

// keepingNothing names the chosen databases that have an outbox, but show no sign of KeepSent.
func (sc *scope) keepingNothing(ctx context.Context) (names []string) {
	for _, d := range sc.system.Databases {
		if d.Outbox == nil || len(sc.sel.From) > 0 && !slices.Contains(sc.sel.From, d.Name) ||
			slices.ContainsFunc(sc.unknown, func(u system.Unknown) bool { return u.Name == d.Name }) {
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
	all, _ := p.site.store.Subscriptions(ctx) // unread ones are no sign

	return slices.ContainsFunc(all, func(sub recovery.Subscription) bool { return !sub.DerivesSince.IsZero() })
}
