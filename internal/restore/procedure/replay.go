package procedure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

const replayRisk = "timers that they cancel may fire, and newer messages overtake them"

// withConsumers are the restored databases that repeat work.
func (r *recoverer) withConsumers() []*restored {
	return slices.DeleteFunc(slices.Clone(r.sites), func(d *restored) bool { return len(d.topics) == 0 })
}

// topicsOf returns the topics that the consumers of some databases read.
func topicsOf(all []*restored) (topics []string) {
	for _, d := range all {
		topics = append(topics, d.topics...)
	}

	return topics
}

// consuming are the databases that need a replay.
func (r *recoverer) consuming() []*restored {
	return slices.DeleteFunc(r.in(recovery.Replay), func(d *restored) bool { return len(d.topics) == 0 })
}

// start waits for the relays, which send the replay.
func (r *recoverer) start(ctx context.Context) error {
	all := r.consuming()
	if len(all) == 0 {
		return nil
	}

	if r.Start != nil {
		if err := r.Start(ctx); err != nil {
			return err
		}
	}

	err := r.await(ctx, "the replay waits in the outbox", func(ctx context.Context) (advice.Text, error) {
		var down []*restored
		for _, d := range all {
			relaying, err := d.store.Relaying(ctx)
			if err != nil {
				return nil, d.Unreachable(system.PartDatabase, err)
			}
			if !relaying {
				down = append(down, d)
			}
		}
		if len(down) == 0 {
			return nil, nil
		}
		return advice.Textf("Start the service of %s now, in its latest version. It gets its replay first, and "+
			"defers other messages.", namesOf(down)), nil
	})
	if err == nil {
		r.reportf(Result, "The service of %s runs.", namesOf(all))
	}

	return err
}

// replay sends the restored consumers what they lack.
func (r *recoverer) replay(ctx context.Context) error {
	all := r.consuming()
	if err := r.readFailures(ctx); err != nil || len(all) == 0 {
		return err
	}
	if err := r.awaitProducers(ctx, topicsOf(all)); err != nil {
		return err
	}

	for _, d := range all { // the service may have started a consumer that the backup does not know
		if _, err := d.readLogs(ctx); err != nil {
			return d.failed(err)
		}
	}

	send := r.replayInOrder
	if slices.Contains(r.Skip, r.step) {
		send = r.replayAtOnce
	}
	n, err := send(ctx, all)
	if err != nil {
		return err
	}
	r.reportf(Result, "%s replayed to %s.", advice.Plural(n, "message"), namesOf(all))
	if r.Window > 0 {
		r.reportf(Warning, "Messages that were sent within %s of each other may have swapped.", r.Window)
	}
	for _, d := range all {
		if err := r.replayDeleted(ctx, d); err != nil {
			return err
		}
	}

	return nil
}

// replayAtOnce waits for no handler. It leaves out the messages that have their own retries.
func (r *recoverer) replayAtOnce(ctx context.Context, all []*restored) (total int64, err error) {
	if total, err = r.reread(ctx, all, func(time.Time) error { return nil }); err != nil {
		return 0, err
	}
	for _, d := range all {
		replayed, err := r.send(ctx, r.lostBy(d), func(one *replay.Plan, m *reconcile.Kept) bool {
			return m.FailedAt.Before(d.restore.At) && !d.rereads(one.Consumer)
		})
		if err != nil {
			return 0, err
		}
		_, n := replayed.Total()
		total += n
	}
	r.reportf(Warning, "Skipped, so %s.", replayRisk)

	return total, nil
}

// awaitRelay waits until the present rows of some topics have left an outbox. A relay keeps a message only after the
// broker's confirm, so a replay cannot see every message that was delivered, or lost, until then.
func (r *recoverer) awaitRelay(ctx context.Context, d system.Database, topics []string, risk string) error {
	store, err := d.SentStore(ctx)
	if store == nil || len(topics) == 0 {
		return err
	}

	var bounds recovery.Bounds
	n, err := store.Unsent(ctx, topics, time.Now().AddDate(1, 0, 0)) // most windows of a replay need no more than this
	if n > 0 {
		bounds, err = store.Bounds(ctx)
	}
	if err != nil {
		return d.Unreachable(system.PartDatabase, err)
	}
	if n == 0 {
		return nil
	}

	return r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		n, err := store.Unsent(ctx, topics, bounds.Now)
		if n == 0 {
			return nil, err
		}
		return advice.Textf("The outbox of %s has %s to send: see %s", d.Name, advice.Plural(n, "message"), advice.Status), err
	})
}

// awaitProducers is awaitRelay for the intact databases. If no relay runs, the next one sends the rows again anyway.
func (r *recoverer) awaitProducers(ctx context.Context, topics []string) error {
	for _, d := range r.Databases {
		store, _ := d.SentStore(ctx) // checkOthers has opened it
		if store == nil || slices.Contains(r.Restored, d.Name) {
			continue
		}
		relaying, err := store.Relaying(ctx)
		if err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if !relaying {
			continue
		}
		if err := r.awaitRelay(ctx, d, topics, "those that the lost database had handled stay lost"); err != nil {
			return err
		}
	}

	return nil
}

func (r *recoverer) replayConfig() replay.Config {
	said := time.Now()

	return replay.Config{
		Note: r.Note, Force: r.Force, Intact: r.LostBroker,
		Progress: func(p replay.Progress) {
			if time.Since(said) > sayEvery {
				text := advice.Textf("%d of at least %s are sent.", p.Sent, advice.Plural(p.Total, "message"))
				if p.Waiting != nil {
					text = advice.Textf("%s %s", text, p.Waiting)
				} else if !r.LostBroker && r.Window == 0 && p.Total-p.Sent > reconcile.PageRows {
					text = advice.Textf("%s If their order does not matter, interrupt this, and go faster: %s",
						text, r.command("--window", "1m"))
				}
				r.reportf(Waiting, "%s", text)
				said = time.Now()
			}
		},
	}
}

func (r *recoverer) send(ctx context.Context, sel reconcile.Selection, only func(*replay.Plan, *reconcile.Kept) bool) (replay.Replayed, error) {
	c := r.replayConfig()
	c.Only = only
	replayed, err := replay.Run(ctx, r.System, sel, c)

	return replayed, cmp.Or(asUnfinished(replayed, err), replayed.Unread())
}
