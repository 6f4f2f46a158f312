package restore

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
	pace    *pace
}

// lane is the part of a pass that goes to one consumer.
type lane struct {
	sender

	flying []*sent         // sent, and not over
	holds  map[string]bool // the keys of an ordered consumer's held messages
}

// addressed is a message for one consumer.
type addressed struct {
	*sent

	to     *lane
	causes wire.Lineage
}

func (l *lane) address(m *sent) addressed {
	own := func(c wire.Cause) bool { return c.Key == m.key && slices.Contains(l.names, c.Consumer) }

	return addressed{m, l, slices.DeleteFunc(wire.LineageOf(m.Message.Metadata.Get), own)}
}

// replayInOrder returns how many messages it has sent.
func (r *recoverer) replayInOrder(ctx context.Context, all []*restored) (n int64, err error) {
	p := &pass{recoverer: r, lacking: make(map[uint64]bool), seed: maphash.MakeSeed(), pace: &pace{config: r.replayConfig()}}
	for _, d := range all {
		if err := p.addLanes(ctx, d); err != nil {
			return 0, err
		}
	}

	var replays []*replay
	for _, l := range p.lanes {
		next, stop := iter.Pull2(l.pages(ctx, func(m *sent) { p.setLacking(l.replay, m, false) }))
		defer func() { stop(); err = l.end(ctx, err) }()
		l.next, replays = next, append(replays, l.replay)
	}
	n, err = r.reread(ctx, all, func(reached time.Time) error {
		p.reached = later(p.reached, reached)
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

	return n + p.pace.sent, r.recordOvertaken(ctx)
}

// addLanes plans the replay to a database.
func (p *pass) addLanes(ctx context.Context, d *restored) error {
	planning, config := true, p.replayConfig()
	config.DryRun, config.only = true, func(one *replay, m *sent) bool {
		wanted := !p.failures.overtaken[one.eventOf(m)] && !p.isFollowUp(m) // an overtaken message has its own retries
		wanted = wanted && !d.rereads(one.Consumer)
		if planning && wanted && one.riskOf(m) == safe {
			p.setLacking(one, m, true)
		}
		return wanted
	}

	plan, err := Replay(ctx, p.System, p.lostBy(d), config)
	planning = false
	for _, one := range plan.replays {
		if one.NotCompared == nil && one.obstacle() == "" {
			p.lanes, p.pace.total = append(p.lanes, &lane{sender: sender{replay: one}}), p.pace.total+one.planned
		}
	}
	if err := cmp.Or(plan.unfinished(err), plan.unread()); err != nil {
		return err
	}

	f, err := newFollower(ctx, d)
	p.follows = append(p.follows, f)

	return err
}

func (p *pass) setLacking(one *replay, m *sent, lacks bool) {
	for _, name := range one.names {
		if hash := maphash.Comparable(p.seed, wire.Cause{Consumer: name, Key: m.key}); lacks {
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
			p.waiting[0].causes, p.reached = nil, later(p.reached, p.waiting[0].first())
		}
	}
}

// takeWindow adds the next kept messages to the waiting ones. The messages of one page of a relay have one time.
func (p *pass) takeWindow() (more bool, err error) {
	for rows, bytes := 0, 0; rows < lookupRows && bytes < aheadBytes; rows++ {
		var next *lane
		for _, l := range p.lanes {
			if err := l.fill(); err != nil {
				return false, err
			}
			if len(l.page) > 0 && (next == nil || l.page[0].at.Before(next.page[0].at)) {
				next = l
			}
		}
		if next == nil || more && next.page[0].at.After(p.reached) {
			break
		}

		m := next.page[0]
		if !more {
			more, p.reached = true, m.at.Add(p.Window)
		}
		next.page, p.waiting, bytes = next.page[1:], append(p.waiting, next.address(m)), bytes+len(m.Message.Payload)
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
			p.setLacking(m.to.replay, m.sent, true)
			m.to.planned++
		}
		p.pace.total += int64(len(followUps))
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

		key := laneKey{m.to, cmp.Or(m.key, m.eventID())} // the key of a func is not known yet
		if taken[key] || len(m.to.flying) == lookupRows || m.first().After(p.reached) || slices.ContainsFunc(m.causes, p.lacks) {
			return false
		}
		taken[key], m.to.flying = true, append(m.to.flying, m.sent)
		return true
	})

	for _, l := range p.lanes {
		for msgs := range slices.Chunk(l.flying, batchRows) {
			if err := l.begin(ctx); err != nil {
				return 0, err
			}
			if _, err := l.publish(ctx, msgs, p.pace); err != nil {
				return 0, err
			}
			p.pace.report(l.Consumer, nil)
		}
	}

	return len(taken), nil
}

func (p *pass) lacks(c wire.Cause) bool {
	return p.lacking[maphash.Comparable(p.seed, c)] ||
		slices.ContainsFunc(p.lanes, func(l *lane) bool { return l.holds[c.Key] && slices.Contains(l.names, c.Consumer) })
}

// unhandled says which consumer has yet to deal with what it was sent, or is nil.
func (p *pass) unhandled(ctx context.Context) (advice.Text, error) {
	for _, l := range p.lanes {
		if err := (&lookup{comparison: l.comparison}).resolve(ctx, l.flying); err != nil {
			return nil, l.site.Unreachable(system.PartDatabase, err)
		}

		mayHold := l.holds == nil || len(l.holds) > 0
		l.flying = slices.DeleteFunc(l.flying, func(m *sent) bool {
			over := p.failures.letsPass(l.replay, m)
			p.setLacking(l.replay, m, !over)
			mayHold = mayHold || m.fate == held
			return over
		})

		n := len(l.flying)
		if l.ordered != nil && mayHold {
			inTurn, err := l.readHeld(ctx)
			if n += inTurn; err != nil {
				return nil, l.site.Unreachable(system.PartOrdering, err)
			}
		}
		if n > 0 {
			return l.lags(ctx, int64(n), 0), nil
		}
	}

	return nil, nil
}

// readHeld sets holds, and counts the held messages that wait for no earlier number.
func (l *lane) readHeld(ctx context.Context) (inTurn int, err error) {
	rows, err := l.site.Order.Held(ctx, order.Filter{Consumer: l.Consumer})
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

	positions, err := l.site.Groups.Positions(ctx, l.Consumer, slices.Sorted(maps.Keys(lowest)))
	waits := func(at numbering.Position) bool { return at.Stopped || at.Failed || at.Next < lowest[at.Group] }

	return len(slices.DeleteFunc(positions, waits)), err
}
