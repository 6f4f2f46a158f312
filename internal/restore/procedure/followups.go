package procedure

import (
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// follower reads the events that a restored database publishes during the replay. Its consumers defer the copies that
// come from the broker, like all live messages.
type follower struct {
	*restored

	// began is the start of the pass. A chain of events that is younger is live traffic.
	began time.Time
	// These are the filters for the next pages.
	sent, withheld recovery.SentFilter
}

// isFollowUp reports whether a follower reads a kept message.
func (r *recoverer) isFollowUp(m *reconcile.Kept) bool {
	return slices.ContainsFunc(r.sites, func(d *restored) bool {
		return d.Name == m.From.ProducerName && len(d.topics) > 0 && d.restore.Phase == recovery.Replay && !m.At.Before(d.restore.Changed)
	})
}

func newFollower(ctx context.Context, d *restored) (*follower, error) {
	bounds, err := d.store.Bounds(ctx)
	if err != nil {
		return nil, d.failed(err)
	}

	return &follower{
		restored: d, began: bounds.Now,
		sent: recovery.SentFilter{Since: d.restore.Changed, Bodies: true}, withheld: recovery.SentFilter{Bodies: true},
	}, nil
}

// readFollowUps returns the new events of the restored databases that their consumers lack.
func (p *pass) readFollowUps(ctx context.Context) (all []addressed, err error) {
	for _, f := range p.follows {
		if err := p.awaitRelay(ctx, f.Database, topicsOf(p.sites), replayRisk); err != nil {
			return nil, err
		}

		visit := func(page []recovery.Sent) error {
			for _, l := range p.lanes {
				lacked, err := l.Lacked(ctx, page)
				if err != nil {
					return err
				}
				for _, m := range lacked {
					if !m.FirstTime().After(f.began) && !p.failures.overtaken[eventOf(l.Comparison, m)] {
						all = append(all, l.address(m))
					}
				}
			}
			return nil
		}
		if err := f.eachPage(ctx, f.store, &f.sent, visit); err != nil {
			return nil, err
		}
		if err := f.eachPage(ctx, f.store.Withheld(), &f.withheld, visit); err != nil {
			return nil, err
		}
	}

	return all, nil
}

// eachPage reads the database's sent messages or a view, and moves the filter past them.
func (d *restored) eachPage(
	ctx context.Context, rows *recovery.Store, f *recovery.SentFilter, visit func([]recovery.Sent) error,
) error {
	for f.Limit = reconcile.PageRows; ; {
		page, err := rows.SentPage(ctx, *f)
		if err != nil {
			return d.failed(err)
		}
		if len(page) == 0 {
			return nil
		}
		if err := visit(page); err != nil {
			return err
		}
		f.After = page[len(page)-1].ID
	}
}

// forwardWithheld gives restored consumers the events that are withheld from others, and waits until they are handled.
// It returns how many it has sent.
func (r *recoverer) forwardWithheld(ctx context.Context, consumers []*replay.Plan) (n int, err error) {
	for _, d := range r.sites {
		err := d.eachPage(ctx, d.store.Withheld(), &recovery.SentFilter{Bodies: true}, func(page []recovery.Sent) error {
			p := &pass{recoverer: r, lacking: make(map[uint64]bool), seed: maphash.MakeSeed()}
			for _, one := range consumers {
				lacked, err := one.Lacked(ctx, page)
				if err != nil {
					return err
				}
				lacked = slices.DeleteFunc(lacked, func(m *reconcile.Kept) bool { return r.failures.overtaken[eventOf(one.Comparison, m)] })
				if len(lacked) == 0 {
					continue
				}
				if _, err := one.Publish(ctx, lacked, new(replay.Pace)); err != nil {
					return err
				}
				n, p.lanes = n+len(lacked), append(p.lanes, &lane{Sender: replay.Sender{Plan: one}, flying: lacked})
			}
			return r.await(ctx, replayRisk, p.unhandled)
		})
		if err != nil {
			return 0, err
		}
	}

	return n, nil
}

// awaitRepeatedWork waits until the restored services have done all that the lost databases may have done. Timers that
// are due after the limit of a wait are left, and set restored.timersUntil.
func (r *recoverer) awaitRepeatedWork(ctx context.Context) error {
	const risk = "the result of the repeated work is not checked"
	end := time.Now().Add(cmp.Or(r.Wait, DefaultWait) / 2)

	err := r.await(ctx, risk, func(ctx context.Context) (pending advice.Text, err error) {
		for range 2 { // a handler may publish after the look at the outbox, and commit before the look at its claim
			for _, d := range r.withConsumers() {
				if pending, err = r.repeatedWorkOf(ctx, d, end, risk); pending != nil || err != nil {
					return pending, err
				}
			}
		}
		return nil, nil
	})

	return cmp.Or(err, r.recordOvertaken(ctx))
}

// repeatedWorkOf says what a database has yet to repeat before end, or is nil.
func (r *recoverer) repeatedWorkOf(ctx context.Context, d *restored, end time.Time, risk string) (advice.Text, error) {
	timers, wait, err := d.store.RepeatedTimers(ctx, d.restore)
	switch d.timersUntil = (time.Time{}); {
	case err != nil:
		return nil, d.failed(err)
	case timers > 0 && wait <= max(0, time.Until(end)):
		return advice.Textf("%s has %s of the lost period to fire again, within %s.",
			d.Name, advice.Plural(timers, "timer"), wait.Round(time.Second)), nil
	case timers > 0:
		d.timersUntil = time.Now().Add(wait)
	}
	if err := r.awaitRelay(ctx, d.Database, topicsOf(r.sites), risk); err != nil {
		return nil, err
	}

	underWay := func(one *replay.Plan, m *reconcile.Kept) bool {
		return d.restore.Repeats(m.FirstTime()) && m.State != reconcile.Missing && !r.failures.letsPass(one, m)
	}
	plan, err := r.look(ctx, reconcile.Selection{Database: d.Name}, underWay)
	if err != nil {
		return nil, err
	}
	consumers := slices.DeleteFunc(plan.Plans, func(one *replay.Plan) bool { return one.NotCompared != nil || one.Obstacle() != "" })
	for _, one := range consumers {
		if one.Planned > 0 {
			return one.Lags(ctx, one.Planned, 0), nil
		}
	}

	n, err := r.forwardWithheld(ctx, consumers)
	if n == 0 {
		return nil, err
	}

	return advice.Textf("%s still repeats its work.", d.Name), err
}
