package procedure

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
)

func (r *recoverer) lossOf(d *restored) reconcile.LossTimes {
	at := d.restore.At
	switch {
	case !r.BackupAt.IsZero():
		return reconcile.LossTimes{Intact: r.BackupAt, Over: at, CaughtUp: true}
	case d.restore.ID != 0 && (d.backup.IsZero() || d.backup.After(at.Add(-time.Second))):
		return reconcile.LossTimes{Intact: at.Add(-nearly), Over: at} // the restarted service has replaced the backup's heartbeats
	}

	return reconcile.LossTimes{Intact: d.backup, Over: at, CaughtUp: true}
}

// lossOfBroker dates the loss by the last message that it took.
func (r *recoverer) lossOfBroker() (l reconcile.LossTimes) {
	for _, c := range r.planned.Consumers {
		l.Intact = times.Later(l.Intact, c.LastMissing)
	}

	return l
}

// checkUnkept reports the periods without KeepSent whose messages the chosen consumers may have lost.
func (r *recoverer) checkUnkept(ctx context.Context, sel reconcile.Selection, l reconcile.LossTimes) error {
	sc, err := reconcile.Open(ctx, r.System, sel)
	if err != nil {
		return err
	}
	unseen := func(producer string) { r.unseen = append(r.unseen, "what "+producer+" sent without KeepSent") }
	for _, name := range sc.KeepingNothing(ctx) {
		unseen(name)
	}

	kind, fix := Left, " Have them sent again with the same IDs, or accept their loss; then add --force."
	if r.Force {
		kind, fix = Warning, ""
	}
	for _, c := range sc.Comparisons {
		periods, err := c.UnkeptIn(ctx, l)
		if err != nil {
			return err
		}
		for _, period := range periods {
			keep, err := period.From.Site.Store.Period(ctx)
			if err != nil {
				return period.From.Site.Unreachable(system.PartDatabase, err)
			}
			if r.LostBroker && keep > 0 && c.Clock().Sub(period.Until) > keep { // no recovery reaches so far back
				continue
			}
			if unseen(period.From.ProducerName); !r.Force {
				r.accept("--force")
			}
			r.reportf(kind, "%s, so %s may lack messages that cannot be replayed.%s", period.String(), c.Consumer, fix)
		}
	}

	return sc.Err()
}
