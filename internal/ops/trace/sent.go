package trace

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// SentMessage is a message that the broker has confirmed, and that its outbox keeps.
type SentMessage struct {
	recovery.Relative

	Database string `json:"outbox"`
	// Unclaimed: no consumer has a claim, a dead letter, a call or a held message under its event ID.
	Unclaimed bool `json:"unclaimed,omitempty"`
}

// eachSent calls fn for the sent messages that are related to a key, until it returns false. It searches so many of the
// newest messages, or all for 0. partial says that there are older messages.
func eachSent(
	ctx context.Context, d system.Database, key string, newest int, fn func(recovery.Relative) bool,
) (partial bool, err error) {
	store, err := d.SentStore(ctx)
	if store == nil {
		return false, err
	}
	after, err := store.BeforeNewest(ctx, newest)
	if err != nil {
		return false, err
	}

	for r, err := range store.RelatedAfter(ctx, key, after) {
		if err != nil || !fn(r) {
			return false, err
		}
	}

	return after > 0, nil
}

// readSent adds the newest sent messages of each database to the journey.
func (e *Explanation) readSent(ctx context.Context, s *system.System, key string) {
	for _, d := range s.Databases {
		var found []SentMessage
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		partial, err := eachSent(limited, d, key, e.rowLimit, func(r recovery.Relative) bool {
			found = append(found, SentMessage{Relative: r, Database: d.Name})
			return len(found) <= journeyLimit
		})
		switch {
		case partial:
			e.Partial = append(e.Partial, PartialSearch{Database: d.Name, Of: "sent", Newest: e.rowLimit})
		case err != nil && limited.Err() != nil:
			e.Partial = append(e.Partial, PartialSearch{Database: d.Name, Of: "sent"})
			err = limited.Err()
		}
		cancel()
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartOutbox, err))
		}

		if len(found) > journeyLimit {
			found, e.Journey.Cut = found[:journeyLimit], true
		}
		for _, m := range slices.Backward(found) {
			e.Sent = append(e.Sent, m)
			step := e.Journey.reach(m.Causes, wire.StoredForms(m.EventID)[0])
			step.Facts = append(step.Facts, Fact{What: "sent", Where: m.Topic, Text: "sent", At: m.At, Database: d.Name})
		}
	}
}

// markUnclaimed notes the sent messages of which no consumer knows, once the journey has all facts.
func (e *Explanation) markUnclaimed() {
	arrived := func(f Fact) bool {
		return !slices.Contains([]string{"sent", "unsent", "timer", "refused"}, f.What)
	}

	if slices.ContainsFunc(e.Unknown, func(u system.Unknown) bool { return u.Kind != system.PartOutbox }) {
		return // the claim may be there
	}

	for i, m := range e.Sent {
		step := e.Journey.find(wire.StoredForms(m.EventID)[0])
		if step == nil || slices.ContainsFunc(step.Facts, arrived) {
			continue
		}

		e.Sent[i].Unclaimed = true
		for n, f := range step.Facts {
			if f.What == "sent" {
				step.Facts[n].Text = "sent, but no consumer has a claim"
			}
		}
	}
}

// countSent adds the sent messages of a database to a plan, and returns their number.
func (e *Erased) countSent(ctx context.Context, d system.Database) (n int64, err error) {
	_, err = eachSent(ctx, d, e.Key, 0, func(r recovery.Relative) bool {
		if r.Correlated {
			e.keep(r.EventID, advice.Explain)
		} else {
			n++
			e.follow(r.Causes, wire.StoredForms(r.EventID)[0])
		}

		return true
	})
	e.Sent += n

	return n, err
}
