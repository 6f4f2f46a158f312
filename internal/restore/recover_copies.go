package restore

import (
	"bytes"
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// copies sends the messages again that share a key, but not their content. A replay takes one claim or letter for all of
// them, although the others were lost conflicts, or corrections. Only the consumer knows its fingerprint, so it decides.
func (r *recoverer) copies(ctx context.Context) error {
	selections := []Selection{{}}
	if !r.LostBroker {
		selections = nil
		for _, d := range r.sites {
			if len(d.topics) > 0 {
				selections = append(selections, r.lostBy(d))
			}
		}
	}

	for _, sel := range selections {
		none := func(*replay, *sent) bool { return false }
		plan, err := Replay(ctx, r.System, sel, ReplayConfig{Note: r.Note, DryRun: true, Force: r.Force, Intact: r.LostBroker, only: none})
		if err = cmp.Or(err, plan.unread()); err != nil {
			return err
		}

		for _, one := range plan.replays {
			if err := one.sendCopies(ctx); err != nil {
				return one.site.Unreachable(system.PartDatabase, err)
			}
			if one.replayed > 0 {
				r.reportf(Warning, "%s got %s again, because several contents have one key. Each conflict becomes a "+
					"dead letter: decide it as you did before, if you did. See: %s",
					one.Consumer, advice.Plural(one.replayed, "message"), advice.DLQList.Flag("--verdict", "conflict"))
			}
		}
	}

	return nil
}

// sendCopies does so once after a restore, or it would bring back what an operator has discarded since.
func (r *replay) sendCopies(ctx context.Context) error {
	repeated := !r.config.Intact && r.actions[audit.ActionReplayCopies].After(r.site.restore.At)
	if repeated || r.sub == nil || r.NotCompared != nil || r.consumer.Mode == inbox.Observe {
		return nil
	}

	contested, err := r.contestedKeys(ctx)
	if err != nil || len(contested) == 0 {
		return err
	}
	look := &lookup{comparison: r.comparison}
	if err := look.readLetters(ctx); err != nil {
		return err
	}

	err = r.walk(ctx, r.start(), true, func(page []*sent) error {
		page = slices.DeleteFunc(page, func(m *sent) bool { return !contested[m.key] || !r.mayBeLost(m, look) })
		if len(page) == 0 {
			return nil
		}
		_, err := r.publish(ctx, page, new(pace))
		return err
	})
	if err != nil || r.replayed == 0 {
		return err
	}

	return r.record(ctx, audit.ActionReplayCopies, advice.Plural(r.replayed, "message"))
}

// contestedKeys returns those of which it finds two contents.
func (r *replay) contestedKeys(ctx context.Context) (map[string]bool, error) {
	contested, bodies := make(map[string]bool), make(map[uint64]uint64)
	err := r.walk(ctx, r.start(), true, func(page []*sent) error {
		for _, m := range page {
			key, body := maphash.String(r.seed, m.key), maphash.Bytes(r.seed, m.Message.Payload)
			first, seen := bodies[key]
			if !seen {
				bodies[key] = body
			}

			// The message that made the claim may have expired, or be of another producer.
			late := !seen && m.fate == processed && m.claimed.Before(m.first().Add(-maxSkew))
			if m.key != "" && (seen && first != body || late && !bytes.Equal(m.prints.Fingerprint, inbox.Fingerprint(m.Message.Payload))) {
				contested[m.key] = true
			}
		}
		return nil
	})

	return contested, err
}

// mayBeLost reports that nothing shows the arrival of this copy, and that sending it again doubles nothing.
func (r *replay) mayBeLost(m *sent, look *lookup) bool {
	restored := r.site.restore.At
	letter := time.UnixMicro(look.letters[look.letterHash('k', m.key)].changed)
	arrived := !letter.Before(m.at)
	if !r.config.Intact { // a letter of the replay stands for one copy only
		arrived = arrived && letter.Before(restored) || m.first().After(restored)
	}

	return !arrived && !m.rekeyed && (m.fate == processed || m.fate == dead && r.riskOf(m) == safe)
}
