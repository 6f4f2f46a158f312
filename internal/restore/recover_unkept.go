package restore

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/operate/system"
)

// lossTimes bound what a restore or a lost broker has taken. A zero time is unknown.
type lossTimes struct {
	// intact is a time before the loss, and over a time after it.
	intact, over time.Time
	// caughtUp says that consumers had handled what was sent before intact, unless a kept message shows a backlog.
	caughtUp bool
}

func (r *recoverer) lossOf(d *restored) lossTimes {
	at := d.restore.At
	switch {
	case !r.BackupAt.IsZero():
		return lossTimes{intact: r.BackupAt, over: at, caughtUp: true}
	case d.restore.ID != 0 && (d.backup.IsZero() || d.backup.After(at.Add(-time.Second))):
		return lossTimes{intact: at.Add(-nearly), over: at} // the restarted service has replaced the backup's heartbeats
	}

	return lossTimes{intact: d.backup, over: at, caughtUp: true}
}

// lossOfBroker dates the loss by the last message that it took.
func (r *recoverer) lossOfBroker() (l lossTimes) {
	for _, c := range r.planned.Consumers {
		l.intact = later(l.intact, c.LastMissing)
	}

	return l
}

// checkUnkept reports the periods without KeepSent whose messages the chosen consumers may have lost.
func (r *recoverer) checkUnkept(ctx context.Context, sel Selection, l lossTimes) error {
	sc, err := newScope(ctx, r.System, sel)
	if err != nil {
		return err
	}
	unseen := func(producer string) { r.unseen = append(r.unseen, "what "+producer+" sent without KeepSent") }
	for _, name := range sc.keepingNothing(ctx) {
		unseen(name)
	}

	kind, fix := Left, " Have them sent again with the same IDs, or accept their loss; then add --force."
	if r.Force {
		kind, fix = Warning, ""
	}
	for _, c := range sc.comparisons {
		periods, err := c.unkeptIn(ctx, l)
		if err != nil {
			return err
		}
		for _, period := range periods {
			keep, err := period.from.site.store.Period(ctx)
			if err != nil {
				return period.from.site.Unreachable(system.PartDatabase, err)
			}
			if r.LostBroker && keep > 0 && c.clock().Sub(period.until) > keep { // no recovery reaches so far back
				continue
			}
			if unseen(period.from.name); !r.Force {
				r.accept("--force")
			}
			r.reportf(kind, "%s, so %s may lack messages that cannot be replayed.%s", period.String(), c.Consumer, fix)
		}
	}

	return sc.unreached()
}

// unkeptIn returns the periods that the consumer had not passed before a loss. A queue delivers in order, so the claim
// of a kept message vouches for the unkept messages before it.
func (c *comparison) unkeptIn(ctx context.Context, l lossTimes) ([]unkeptPeriod, error) {
	if c.NotCompared != nil {
		return nil, nil
	}
	if err := c.readClocks(ctx); err != nil {
		return nil, err
	}
	if all, err := c.unkept(ctx, c.Since, l.over); len(all) == 0 {
		return nil, err
	}

	passed, backlog := c.Since, false
	err := c.walk(ctx, c.start(), c.needsBodies(), func(page []*sent) error {
		for _, m := range page {
			switch {
			case backlog, m.at.Before(c.Since), m.at.After(l.intact):
			case m.fate == processed && !m.claimed.After(l.intact):
				passed = m.at
			case m.fate == processed, !m.fate.accounted() && m.fate != retrying:
				backlog = true
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if l.caughtUp && !backlog && !c.consumer.Paused() {
		passed = later(passed, l.intact)
	}

	return c.unkept(ctx, passed, l.over)
}
