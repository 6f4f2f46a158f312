package ops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/recovery"
	"github.com/sekali-mq/sekali/internal/wire"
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

	err := r.await(ctx, "the replay waits in the outbox", func(ctx context.Context) (string, error) {
		var down []*restored
		for _, d := range all {
			relaying, err := d.store.Relaying(ctx)
			if err != nil {
				return "", d.unknown("database", err)
			}
			if !relaying {
				down = append(down, d)
			}
		}
		if len(down) == 0 {
			return "", nil
		}
		return "Start the service of " + namesOf(down) + " now. It gets its replay first, and defers other messages.", nil
	})
	if err == nil {
		r.reportf(Result, "The service of %s runs.", namesOf(all))
	}

	return err
}

// replay goes in rounds. What the repeated work sends to a restored consumer is deferred like any other message, but may
// be the one that cancels a timer of the backup. So that is replayed, too.
func (r *recoverer) replay(ctx context.Context) error {
	all := r.consuming()
	if len(all) == 0 {
		return nil
	}

	var total int64
	seen := make(map[*restored]int64) // the last row of sekali_sent
	for round := 0; ; round++ {
		more, err := r.repeatedWork(ctx, all, seen)
		if err != nil {
			return err
		}
		if round > 0 && (!more || slices.Contains(r.Skip, r.step)) {
			break
		}
		if round == maxRounds {
			r.reportf(Warning, "After %d rounds, old messages still cause new ones. These follow with the timers.", round)
			break
		}

		var replays []*replay
		for _, d := range all {
			replayed, err := r.send(ctx, Selection{Database: d.Name})
			if err != nil {
				return err
			}
			_, n := replayed.Total()
			replays, total = append(replays, replayed.replays...), total+n
		}
		const risk = "timers that they cancel may fire, and newer messages overtake them"
		if err := r.handled(ctx, risk, func(_ *replay, m *sent) bool { return m.fate.accounted() }, replays...); err != nil {
			return err
		}
	}
	r.reportf(Result, "%s replayed to %s.", Plural(total, "message"), namesOf(all))

	return nil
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
			return false, d.unknown("database", err)
		}
		err = r.await(ctx, "timers that they cancel may fire", func(ctx context.Context) (string, error) {
			n, err := d.store.Unsent(ctx, topics, bounds.Now)
			if n == 0 {
				return "", err
			}
			return fmt.Sprintf("The outbox of %s has %s to send: see sekali status", d.Name, Plural(n, "message")), err
		})
		if err != nil {
			return false, err
		}

		after, known := seen[d]
		if !known {
			after = bounds.Last
		}
		seen[d] = after
		err = d.eachSentPage(ctx, recovery.SentFilter{Topics: topics, After: after}, func(page []recovery.Sent) (bool, error) {
			for _, m := range page {
				first, _ := wire.ParseFirstTime(m.Message.Metadata[wire.HeaderFirstTime])
				seen[d], more = m.ID, more || !first.After(at)
			}
			return true, nil
		})
		if err != nil {
			return false, d.unknown("database", err)
		}
	}

	return more, nil
}

func (r *recoverer) send(ctx context.Context, sel Selection) (Replayed, error) {
	said := time.Now()
	replayed, err := r.Replay(ctx, sel, ReplayConfig{
		Note: r.Note, Force: r.Force, Intact: r.LostBroker,
		Progress: func(p ReplayProgress) {
			if time.Since(said) > sayEvery {
				r.reportf(Waiting, "%s", strings.TrimSpace(fmt.Sprintf("%d of %s are sent. %s", p.Sent, Plural(p.Total, "message"), p.Waiting)))
				said = time.Now()
			}
		},
	})
	if err == nil && len(replayed.Unknown) > 0 {
		err = replayed.Unknown[0]
	}

	return replayed, err
}
