package procedure

import (
	"context"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// target is a consumer that gets a replay.
type target struct {
	*replay.Plan

	// serial says that the lanes of its messages are not known, so that they must run one at a time.
	serial bool
	// lanes is nil without key lanes.
	lanes *keyLanes
	// inFlight are sent, and neither handled nor overtaken.
	inFlight []*reconcile.Kept
	// heldKeys are the hashed keys of an ordered consumer's held messages. It is nil until they are read.
	heldKeys map[string]bool
}

// tracker watches the messages that a replay has sent, and knows which claims are still to come.
type tracker struct {
	targets []*target
	failed  *failures

	// expected has a hash for each claim that the replay has yet to cause.
	expected map[uint64]bool
	seed     maphash.Seed
}

func newTracker(failed *failures) *tracker {
	return &tracker{failed: failed, expected: make(map[uint64]bool), seed: maphash.MakeSeed()}
}

// setExpected notes whether a message's claim is still to come, under each name that its consumer has had.
func (t *tracker) setExpected(plan *replay.Plan, m *reconcile.Kept, expected bool) {
	for _, name := range plan.Names {
		hash := maphash.Comparable(t.seed, wire.Cause{Consumer: name, Key: wire.HashKey(m.Key)})
		if expected {
			t.expected[hash] = true
		} else {
			delete(t.expected, hash)
		}
	}
}

// expects reports whether a claim is still to come, from the replay or from a held message.
func (t *tracker) expects(c wire.Cause) bool {
	c.Key = wire.HashKey(c.Key)
	holds := func(to *target) bool { return to.heldKeys[c.Key] && slices.Contains(to.Names, c.Consumer) }

	return t.expected[maphash.Comparable(t.seed, c)] || slices.ContainsFunc(t.targets, holds)
}

// poll removes the finished messages from inFlight. It names the first consumer that is still at work, or returns nil.
func (t *tracker) poll(ctx context.Context) (advice.Text, error) {
	for _, to := range t.targets {
		if err := to.Refresh(ctx, to.inFlight); err != nil {
			return nil, to.Site.Unreachable(system.PartDatabase, err)
		}

		mayHold := to.heldKeys == nil || len(to.heldKeys) > 0
		var unfinished []*reconcile.Kept
		for _, m := range to.inFlight {
			mayHold = mayHold || m.State == reconcile.Held

			finished := t.failed.goesOnAfter(to.Plan, m)
			if finished {
				var err error
				if finished, err = to.leaveLane(ctx, m); err != nil {
					return nil, err
				}
			}
			t.setExpected(to.Plan, m, !finished)
			if !finished {
				unfinished = append(unfinished, m)
			}
		}
		to.inFlight = unfinished

		pending := len(unfinished)
		if to.Ordered != nil && mayHold {
			inTurn, err := to.readHeld(ctx)
			if err != nil {
				return nil, to.Site.Unreachable(system.PartOrdering, err)
			}
			pending += inTurn
		}
		if pending > 0 {
			return to.Lags(ctx, int64(pending), 0), nil
		}
	}

	return nil, nil
}

// readHeld updates heldKeys, and counts the held messages that wait for no earlier number, and so are about to run.
func (t *target) readHeld(ctx context.Context) (inTurn int, err error) {
	rows, err := private.Of(t.Site.Order).Held(ctx, orderview.Filter{Consumer: t.Consumer})
	if err != nil {
		return 0, err
	}

	t.heldKeys = make(map[string]bool, len(rows))
	lowest := make(map[string]int64) // held number, by group
	for _, h := range rows {
		t.heldKeys[wire.HashKey(h.Key)] = true
		if n, ok := lowest[h.Group]; !ok || h.Number < n {
			lowest[h.Group] = h.Number
		}
	}

	positions, err := t.Site.Groups.Positions(ctx, t.Consumer, slices.Sorted(maps.Keys(lowest)))
	for _, at := range positions {
		if !at.Stopped && !at.Failed && at.Next >= lowest[at.Group] {
			inTurn++
		}
	}

	return inTurn, err
}
