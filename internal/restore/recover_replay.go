package restore

import (
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/order"
)

// maxRounds ends the replay to handlers that keep each other busy forever.
const maxRounds = 100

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

// replay goes in rounds, for two reasons. Another service's answer to lost work must wait until that work is done again, or
// it would cancel a timer before it is set. And what the repeated work sends to a restored consumer is deferred like any
// other message, but may be the one that cancels a timer of the backup.
func (r *recoverer) replay(ctx context.Context) error {
	all := r.consuming()
	if len(all) == 0 {
		return nil
	}

	if err := r.awaitProducers(ctx, all); err != nil {
		return err
	}
	if err := r.readFailures(ctx); err != nil {
		return err
	}

	var total int64
	var before, last round
	seen := make(map[*restored]int64) // the last row of sekali_sent
	for n := 0; ; n++ {
		more, err := r.repeatedWork(ctx, all, seen)
		if err != nil {
			return err
		}
		skips := slices.Contains(r.Skip, r.step)
		if n > 0 && len(last.heldBack) == 0 && (!more || skips) {
			break
		}
		if n > maxRounds {
			r.reportf(Warning, "After %d rounds, old messages still cause new ones. These follow with the timers.", maxRounds)
			break
		}

		causesFirst := !skips && !last.stuckSince(before) && n < maxRounds
		before = last
		if last, err = r.round(ctx, all, causesFirst); err != nil {
			return err
		}
		total += last.sent
	}
	r.reportf(Result, "%s replayed to %s.", advice.Plural(total, "message"), namesOf(all))
	if r.Window > 0 {
		r.reportf(Warning, "Messages that were sent within %s of each other may have swapped.", r.Window)
	}

	return nil
}

// round is the result of one.
type round struct {
	sent     int64
	heldBack map[row]bool
}

// stuckSince reports that all messages that were held back still are, as behind a gap.
func (r round) stuckSince(before round) bool {
	for m := range before.heldBack {
		if !r.heldBack[m] {
			return false
		}
	}

	return len(before.heldBack) > 0
}

// round replays, and waits until that is handled. With causesFirst, it holds back each message that another one of them,
// or a held one, has caused.
func (r *recoverer) round(ctx context.Context, all []*restored, causesFirst bool) (result round, err error) {
	seed, lacking := maphash.MakeSeed(), make(map[uint64]bool)
	result.heldBack = make(map[row]bool)
	note := func(one *replay, m *sent) bool {
		if r.failures.overtaken[one.eventOf(m)] {
			return false
		}
		for _, name := range one.names {
			lacking[maphash.Comparable(seed, wire.Cause{Consumer: name, Key: m.key})] = m.key != "" && one.riskOf(m) == safe
		}
		return true
	}
	ready := func(one *replay, m *sent) bool {
		if r.failures.overtaken[one.eventOf(m)] { // it has its own retries
			return false
		}
		waits := slices.ContainsFunc(wire.LineageOf(m.Message.Metadata.Get), func(c wire.Cause) bool {
			return lacking[maphash.Comparable(seed, c)] && (c.Key != m.key || !slices.Contains(one.names, c.Consumer))
		})
		if waits {
			result.heldBack[m.row()] = true
		}
		return !waits
	}

	for _, d := range all {
		if !causesFirst {
			break
		}
		if plan, err := Replay(ctx, r.System, r.lostBy(d), ReplayConfig{DryRun: true, Force: r.Force, only: note}); err != nil {
			return result, plan.unfinished(err)
		}
		if d.Order == nil {
			continue
		}

		held, err := d.Order.Held(ctx, order.Filter{})
		if err != nil {
			return result, d.Unreachable(system.PartOrdering, err)
		}
		for _, h := range held {
			lacking[maphash.Comparable(seed, wire.Cause{Consumer: h.Consumer, Key: h.Key})] = true
		}
	}

	var replays []*replay
	for _, d := range all {
		replayed, err := r.send(ctx, r.lostBy(d), ready)
		if err != nil {
			return result, err
		}
		_, n := replayed.Total()
		replays, result.sent = append(replays, replayed.replays...), result.sent+n
	}

	const risk = "timers that they cancel may fire, and newer messages overtake them"
	if err := r.handled(ctx, risk, r.failures.letsPass, replays...); err != nil {
		return result, err
	}

	return result, r.recordOvertaken(ctx)
}

// repeatedWork reports whether the restored databases have sent each other more messages of chains that began before the
// restore. It advances seen.
func (r *recoverer) repeatedWork(ctx context.Context, all []*restored, seen map[*restored]int64) (more bool, err error) {
	var topics []string
	var at time.Time
	for _, d := range all {
		topics, at = append(topics, d.topics...), later(at, d.restore.At)
	}

	for _, d := range all {
		bounds, err := d.store.Bounds(ctx)
		if err != nil {
			return false, d.Unreachable(system.PartDatabase, err)
		}
		if err := r.awaitRelay(ctx, d.Database, topics, "timers that they cancel may fire"); err != nil {
			return false, err
		}

		after, known := seen[d]
		if !known {
			after = bounds.Last
		}
		seen[d] = after
		err = d.EachSentPage(ctx, recovery.SentFilter{Topics: topics, After: after}, func(page []recovery.Sent) (bool, error) {
			for _, m := range page {
				first, _ := wire.ParseFirstTime(m.Message.Metadata[wire.HeaderFirstTime])
				seen[d], more = m.ID, more || !first.After(at)
			}
			return true, nil
		})
		if err != nil {
			return false, d.Unreachable(system.PartDatabase, err)
		}
	}

	return more, nil
}

// awaitRelay waits until the present rows of some topics have left an outbox. A relay keeps a message only after the
// broker's confirm, so a replay cannot see every message that was delivered, or lost, until then.
func (r *recoverer) awaitRelay(ctx context.Context, d system.Database, topics []string, risk string) error {
	store, err := d.SentStore(ctx)
	if store == nil || len(topics) == 0 {
		return err
	}
	bounds, err := store.Bounds(ctx)
	if err != nil {
		return d.Unreachable(system.PartDatabase, err)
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
func (r *recoverer) awaitProducers(ctx context.Context, consuming []*restored) error {
	var topics []string
	for _, d := range consuming {
		topics = append(topics, d.topics...)
	}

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

func (r *recoverer) send(ctx context.Context, sel Selection, only func(*replay, *sent) bool) (Replayed, error) {
	said := time.Now()
	c := ReplayConfig{
		Note: r.Note, Force: r.Force, Intact: r.LostBroker, only: only,
		Progress: func(p ReplayProgress) {
			if time.Since(said) > sayEvery {
				text := advice.Textf("%d of %s are sent.", p.Sent, advice.Plural(p.Total, "message"))
				if p.Waiting != nil {
					text = advice.Textf("%s %s", text, p.Waiting)
				} else if !r.LostBroker && r.Window == 0 {
					text = advice.Textf("%s If their order does not matter, interrupt this, and go faster: %s",
						text, r.command("--window", "1m"))
				}
				r.reportf(Waiting, "%s", text)
				said = time.Now()
			}
		},
	}
	if !r.LostBroker && !slices.Contains(r.Skip, r.step) { // after a lost broker, each wait would be one for live traffic
		c.between = func(ctx context.Context, pending func(context.Context) (advice.Text, error)) error {
			if err := r.await(ctx, "messages may overtake older ones", pending); err != nil {
				return err
			}
			return r.recordOvertaken(ctx)
		}
		c.window, c.letsPass = r.Window, r.failures.letsPass
	}

	replayed, err := Replay(ctx, r.System, sel, c)

	return replayed, cmp.Or(replayed.unfinished(err), replayed.unread())
}
