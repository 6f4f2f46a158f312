package procedure

import (
	"cmp"
	"context"
	"hash/maphash"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/order"
)

// maxFollowUps ends a chain of handlers that keep each other busy forever.
const maxFollowUps = 100

// pass is the replay to all restored consumers. It sends the kept messages window by window, in the order of sending.
// Before the next window, these are handled, and so are their follow-ups: the events that restored services send to
// each other. So a message finds all that had committed before it was first sent.
type pass struct {
	*recoverer

	lanes   []*lane
	follows []*follower
	// waiting are taken from a window, or are follow-ups. They are not sent yet.
	waiting []addressed
	// lacking has a hash for each claim that the pass has yet to cause.
	lacking map[uint64]bool
	seed    maphash.Seed
	// reached is the end of the latest window.
	reached time.Time
	pace    *replay.Pace
}

// lane is the part of a pass that goes to one consumer.
type lane struct {
	replay.Sender

	flying []*reconcile.Kept // sent, and not over
	holds  map[string]bool   // the keys of an ordered consumer's held messages
}

// addressed is a message for one consumer.
type addressed struct {
	*reconcile.Kept

	to     *lane
	causes wire.Lineage
}

func (l *lane) address(m *reconcile.Kept) addressed {
	own := func(c wire.Cause) bool { return c.Key == m.Key && slices.Contains(l.Names, c.Consumer) }

	return addressed{m, l, slices.DeleteFunc(wire.LineageOf(m.Message.Metadata.Get), own)}
}

// replayInOrder returns how many messages it has sent.
func (r *recoverer) replayInOrder(ctx context.Context, all []*restored) (n int64, err error) {
	p := &pass{recoverer: r, lacking: make(map[uint64]bool), seed: maphash.MakeSeed(), pace: &replay.Pace{Config: r.replayConfig()}}
	for _, d := range all {
		if err := p.addLanes(ctx, d); err != nil {
			return 0, err
		}
	}

	var replays []*replay.Plan
	for _, l := range p.lanes {
		next, stop := iter.Pull2(l.Pages(ctx, func(m *reconcile.Kept) { p.setLacking(l.Plan, m, false) }))
		defer func() { stop(); err = l.End(ctx, err) }()
		l.Next, replays = next, append(replays, l.Plan)
	}
	n, err = r.reread(ctx, all, func(reached time.Time) error {
		p.reached = times.Later(p.reached, reached)
		return p.settle(ctx)
	})
	if err != nil {
		return 0, err
	}
	if err := p.run(ctx); err != nil {
		return 0, err
	}
	if err := r.handled(ctx, replayRisk, r.failures.letsPass, replays...); err != nil { // a held message may have failed
		return 0, err
	}

	return n + p.pace.Sent, r.recordOvertaken(ctx)
}

// addLanes plans the replay to a database.
func (p *pass) addLanes(ctx context.Context, d *restored) error {
	planning, config := true, p.replayConfig()
	config.DryRun, config.Only = true, func(one *replay.Plan, m *reconcile.Kept) bool {
		wanted := !p.failures.overtaken[eventOf(one.Comparison, m)] && !p.isFollowUp(m) // an overtaken message has its own retries
		wanted = wanted && !d.rereads(one.Consumer)
		if planning && wanted && one.RiskOf(m) == replay.Safe {
			p.setLacking(one, m, true)
		}
		return wanted
	}

	plan, err := replay.Run(ctx, p.System, p.lostBy(d), config)
	planning = false
	for _, one := range plan.Plans {
		if one.NotCompared == nil && one.Obstacle() == "" {
			p.lanes, p.pace.Total = append(p.lanes, &lane{Sender: replay.Sender{Plan: one}}), p.pace.Total+one.Planned
		}
	}
	if err := cmp.Or(asUnfinished(plan, err), plan.Unread()); err != nil {
		return err
	}

	f, err := newFollower(ctx, d)
	p.follows = append(p.follows, f)

	return err
}

func (p *pass) setLacking(one *replay.Plan, m *reconcile.Kept, lacks bool) {
	for _, name := range one.Names {
		if hash := maphash.Comparable(p.seed, wire.Cause{Consumer: name, Key: m.Key}); lacks {
			p.lacking[hash] = true
		} else {
			delete(p.lacking, hash)
		}
	}
}

func (p *pass) run(ctx context.Context) error {
	for {
		if err := p.settle(ctx); err != nil {
			return err
		}
		more, err := p.takeWindow()
		switch {
		case err != nil:
			return err
		case more:
		case len(p.waiting) == 0:
			return nil
		default: // their causes are stuck, as behind a gap, or no window was late enough
			p.waiting[0].causes, p.reached = nil, times.Later(p.reached, p.waiting[0].FirstTime())
		}
	}
}

// takeWindow adds the next kept messages to the waiting ones. The messages of one page of a relay have one time.
func (p *pass) takeWindow() (more bool, err error) {
	for rows, bytes := 0, 0; rows < reconcile.PageRows && bytes < replay.AheadBytes; rows++ {
		var next *lane
		for _, l := range p.lanes {
			if err := l.Fill(); err != nil {
				return false, err
			}
			if len(l.Page) > 0 && (next == nil || l.Page[0].LocalAt.Before(next.Page[0].LocalAt)) {
				next = l
			}
		}
		if next == nil || more && next.Page[0].LocalAt.After(p.reached) {
			break
		}

		m := next.Page[0]
		if !more {
			more, p.reached = true, m.LocalAt.Add(p.Window)
		}
		next.Page, p.waiting, bytes = next.Page[1:], append(p.waiting, next.address(m)), bytes+len(m.Message.Payload)
	}

	return more, nil
}

// settle sends the waiting messages and their follow-ups, until all that is left waits for a later window.
func (p *pass) settle(ctx context.Context) error {
	for depth := 0; ; {
		sent, err := p.sendReady(ctx)
		if err == nil {
			err = p.await(ctx, replayRisk, p.unhandled)
		}
		if err := cmp.Or(err, p.recordOvertaken(ctx)); err != nil {
			return err
		}

		followUps, err := p.readFollowUps(ctx)
		if err != nil || sent+len(followUps) == 0 {
			return err
		}
		if depth += min(1, len(followUps)); depth > maxFollowUps {
			p.reportf(Warning, "After %d steps, an old message still causes new ones. These follow with the timers.", maxFollowUps)
			return nil
		}

		for _, m := range followUps {
			p.setLacking(m.to.Plan, m.Kept, true)
			m.to.Planned++
		}
		p.pace.Total += int64(len(followUps))
		if p.waiting = append(p.waiting, followUps...); len(p.waiting) == 0 {
			return nil
		}
	}
}

// sendReady sends the waiting messages whose causes are handled. Concurrent handlers race for a key, so a second message
// with one key waits, too: a former conflict could win otherwise. Events with one record key go one at a time.
func (p *pass) sendReady(ctx context.Context) (n int, err error) {
	type laneKey struct {
		to  *lane
		key string
	}
	taken, seen := make(map[laneKey]bool), make(map[laneKey]bool)
	p.waiting = slices.DeleteFunc(p.waiting, func(m addressed) bool {
		record := laneKey{m.to, m.Message.Metadata[wire.HeaderSendKey]}
		if record.key != "" && seen[record] {
			return false
		}
		seen[record] = true

		key := laneKey{m.to, cmp.Or(m.Key, m.EventID())} // the key of a func is not known yet
		if taken[key] || len(m.to.flying) == reconcile.PageRows || m.FirstTime().After(p.reached) || slices.ContainsFunc(m.causes, p.lacks) {
			return false
		}
		taken[key], m.to.flying = true, append(m.to.flying, m.Kept)
		return true
	})

	for _, l := range p.lanes {
		for msgs := range slices.Chunk(l.flying, replay.BatchRows) {
			if err := l.Begin(ctx); err != nil {
				return 0, err
			}
			if _, err := l.Publish(ctx, msgs, p.pace); err != nil {
				return 0, err
			}
			p.pace.Report(l.Consumer, nil)
		}
	}

	return len(taken), nil
}

func (p *pass) lacks(c wire.Cause) bool {
	return p.lacking[maphash.Comparable(p.seed, c)] ||
		slices.ContainsFunc(p.lanes, func(l *lane) bool { return l.holds[c.Key] && slices.Contains(l.Names, c.Consumer) })
}

// unhandled says which consumer has yet to deal with what it was sent, or is nil.
func (p *pass) unhandled(ctx context.Context) (advice.Text, error) {
	for _, l := range p.lanes {
		if err := (&reconcile.Lookup{Comparison: l.Comparison}).Resolve(ctx, l.flying); err != nil {
			return nil, l.Site.Unreachable(system.PartDatabase, err)
		}

		mayHold := l.holds == nil || len(l.holds) > 0
		l.flying = slices.DeleteFunc(l.flying, func(m *reconcile.Kept) bool {
			over := p.failures.letsPass(l.Plan, m)
			p.setLacking(l.Plan, m, !over)
			mayHold = mayHold || m.State == reconcile.Held
			return over
		})

		n := len(l.flying)
		if l.Ordered != nil && mayHold {
			inTurn, err := l.readHeld(ctx)
			if n += inTurn; err != nil {
				return nil, l.Site.Unreachable(system.PartOrdering, err)
			}
		}
		if n > 0 {
			return l.Lags(ctx, int64(n), 0), nil
		}
	}

	return nil, nil
}

// readHeld sets holds, and counts the held messages that wait for no earlier number.
func (l *lane) readHeld(ctx context.Context) (inTurn int, err error) {
	rows, err := l.Site.Order.Held(ctx, order.Filter{Consumer: l.Consumer})
	if err != nil {
		return 0, err
	}

	l.holds = make(map[string]bool, len(rows))
	lowest := make(map[string]int64)
	for _, h := range rows {
		if n, ok := lowest[h.Group]; !ok || h.Number < n {
			lowest[h.Group] = h.Number
		}
		l.holds[h.Key] = true
	}

	positions, err := l.Site.Groups.Positions(ctx, l.Consumer, slices.Sorted(maps.Keys(lowest)))
	waits := func(at numbering.Position) bool { return at.Stopped || at.Failed || at.Next < lowest[at.Group] }

	return len(slices.DeleteFunc(positions, waits)), err
}
