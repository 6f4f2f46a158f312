package gaps

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// survey finds the waiting groups, and looks for their missing messages in the order in which those travel.
func (r *release) survey(ctx context.Context) error {
	r.waiting = make(map[string]*waitingGroup)
	err := r.DB.Groups.EachHeld(ctx, r.Consumer.Name, func(h numbering.Held) error {
		held := heldNumber{number: h.Number, digest: h.Digest, age: h.Age}
		if name := numbering.NameOf(h.Header); name != "" && numbering.Counted(r.Number) {
			held.counter, held.elsewhere = numbering.Hash(name), !slices.ContainsFunc(r.Databases, func(d system.Database) bool {
				link := d.Link
				return link != nil && strings.HasSuffix(name, numbering.Name("", link.Database))
			})
		}
		g := r.group(h.Group)
		g.held = append(g.held, held)
		return nil
	})
	if err != nil {
		return err
	}

	if err := r.readPositions(ctx); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{r.readOutboxes, r.readSent, r.readBroker, r.readLetters} {
		if err := step(ctx); err != nil {
			return err
		}
	}

	return nil
}

func (r *release) group(name string) *waitingGroup {
	if r.waiting[name] == nil {
		r.waiting[name] = &waitingGroup{}
	}

	return r.waiting[name]
}

// readPositions also finds the groups that hold nothing: those with discarded letters, and stopped ones.
func (r *release) readPositions(ctx context.Context) error {
	letters := make(map[string][]numbering.Place)
	err := r.EachPlaced(ctx, dlq.Filter{States: []dlq.State{dlq.Discarded}}, func(p numbering.Place) {
		letters[p.Group] = append(letters[p.Group], p)
		r.group(p.Group)
	})
	if err != nil {
		return err
	}

	positions, err := r.DB.Groups.Positions(ctx, r.Consumer.Name, slices.Sorted(maps.Keys(r.waiting)))
	if err != nil {
		return err
	}
	for _, p := range positions {
		g := r.waiting[p.Group]
		g.Position = p
		g.discarded = make(map[int64]bool, len(letters[p.Group]))
		slices.SortFunc(g.held, func(a, b heldNumber) int { return cmp.Compare(a.number, b.number) })
		for _, l := range letters[p.Group] {
			g.discarded[l.Number] = g.discarded[l.Number] || !numbering.Differ(l.Counter, g.counter())
		}
	}

	if stopped, err := r.DB.Groups.HasStopped(ctx, r.Consumer.Name); !stopped || err != nil {
		return err
	}
	return r.EachPage(ctx, func(page []numbering.Position) error { // the table cannot name them
		for _, p := range page {
			if p.Stopped {
				r.group(p.Group).Position = p
			}
		}
		return nil
	})
}

func (r *release) holds() bool {
	for _, g := range r.waiting {
		if len(g.held) > 0 {
			return true
		}
	}

	return false
}

// missed returns the group that lacks a message of an outbox, or nil.
func (r *release) missed(topic string, m inbox.Message) (*waitingGroup, int64) {
	p, ok := r.Place(m)
	g := r.waiting[p.Group]
	if !ok || g == nil || !g.lacks(p.Number) || numbering.Differ(p.Counter, g.counter()) {
		return nil, 0
	}

	sameCounter := p.Counter != 0 && p.Counter == g.counter()
	forAQueue := numbering.Headers(m)(wire.HeaderQueue) != ""
	if !sameCounter && !forAQueue && len(r.Topics) > 0 && !wire.Subscribed(r.Topics).MayRead(topic) {
		return nil, 0
	}

	return g, p.Number
}

func (r *release) readOutboxes(ctx context.Context) error {
	if !r.holds() {
		return nil
	}

	for _, d := range r.Databases {
		err := d.EachUnsent(ctx, !r.ByHeaders(), func(u numbering.Unsent) error {
			text := advice.Textf("it is in the outbox of %s: wait until it is sent", d.Name)
			if u.Message.Metadata[wire.HeaderLastError] != "" {
				text = advice.Textf("it waits for a retry in %s: see %s", d.Name, advice.RetriesList)
			}
			if u.Aside {
				text = advice.Textf("the outbox of %s has set it aside: retry or discard it, see %s",
					d.Name, advice.OutboxList)
			}
			if g, n := r.missed(u.Topic, reconcile.ViewUnsent(u.Message)); g != nil {
				g.block(obstacle{number: n, text: text})
			}
			return nil
		})
		if err != nil {
			r.unknown = append(r.unknown, d.Unreachable(system.PartOutbox, err))
		}
	}

	return nil
}

func (r *release) readBroker(ctx context.Context) error {
	if len(r.waiting) == 0 {
		return nil
	}

	queues, err := groups.QueuesOfGaps(ctx, r.System)
	if _, unreachable := errors.AsType[system.Unknown](err); err != nil && !unreachable {
		return err
	}
	r.broker = groups.InBrokerOf(queues, r.Row.Name, err)
	r.report.Asked = r.broker.Asked

	return r.broker.AddStored(ctx, r.DB, r.Row.Name)
}

func (r *release) readLetters(ctx context.Context) error {
	if len(r.waiting) == 0 {
		return nil
	}

	open := []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}
	var letters []groups.Missing
	for _, table := range r.LetterTables {
		found, err := groups.MissingLetters(ctx, r.DB.Order, table.Letters, r.Row.Name, dlq.Filter{States: append(open, dlq.Sent)})
		letters = append(letters, found...)
		if err != nil {
			return err
		}
	}
	for _, m := range letters {
		switch g := r.waiting[m.Group]; {
		case g == nil:
		case m.State == dlq.Sent:
			g.block(obstacle{m.Number, advice.Prose("it is a dead letter that was redriven, and may be on its way"),
				true})
		default:
			delete(g.discarded, m.Number) // that was another copy
			g.block(obstacle{number: m.Number,
				text: advice.Prose("it is a dead letter: redrive it, or discard it first")})
		}
	}
	if !r.sel.Stopped {
		return nil
	}

	return r.EachPlaced(ctx, dlq.Filter{States: open}, func(p numbering.Place) {
		if g := r.waiting[p.Group]; g != nil && g.Stopped {
			g.open = append(g.open, p)
		}
	})
}

// readSent looks for kept messages that a replay would bring. One whose event was processed under another number only
// has to be passed.
func (r *release) readSent(ctx context.Context) error {
	if !r.holds() {
		return nil
	}

	sc, err := reconcile.Open(ctx, r.System, reconcile.Selection{Database: r.DB.Name, Consumer: r.Row.Name})
	if err == nil {
		r.unknown = append(r.unknown, sc.Unread...)
		err = r.compare(ctx, sc.Comparisons[0])
	}

	if unknown, ok := errors.AsType[system.Unknown](err); ok {
		r.unknown = append(r.unknown, unknown)
	} else if err != nil && !errors.Is(err, reconcile.ErrNotKept) {
		r.unknown = append(r.unknown, r.DB.Unreachable(system.PartDatabase, err))
	}

	return nil
}

func (r *release) compare(ctx context.Context, c *reconcile.Comparison) error {
	c.ByKey = true

	return c.WalkHistory(ctx, func(page []*reconcile.Kept) error {
		for _, m := range page {
			switch g, n := r.missed(m.Topic, c.View(m)); {
			case g == nil || g.discarded[n]:
			case m.State == reconcile.Held:
				g.block(obstacle{number: n,
					text: advice.Prose("it is held by now, perhaps with another number: release again")})
			case m.State.Accounted():
			case m.LocalAt.Before(c.Since) || m.State == reconcile.Purged:
				g.block(obstacle{n, advice.Textf("it is kept, but older than the consumer's claims: to get it, "+
					"see %s", advice.Replay.Flags("--since")), true})
			default:
				g.block(obstacle{number: n, text: advice.Textf("it is kept by %s: replay first, see %s",
					m.Producer().Name, advice.Reconcile)})
			}
		}
		return nil
	})
}
