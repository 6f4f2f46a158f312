package procedure

// A consumer with key lanes gets one replayed message of each lane at a time. If that message keeps failing, or its dead
// letter holds the lane, the replay goes on with the other lanes, and the lane is blocked: its further messages are stored
// behind the failure, and are not waited for. Before the service resumes, its live messages are put behind those.

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// keyLanes is what a replay knows about the key lanes of one consumer. Messages in which the rule finds nothing share the
// lane "".
type keyLanes struct {
	// ofSent has the lanes of the messages in flight, which have lost their bodies.
	ofSent map[*reconcile.Kept]string
	// blocked only grows, or a message could pass those that were stored behind a failure.
	blocked map[string]bool
}

// readKeyLanes blocks the lanes that the backup has held, or that an earlier run of the command has blocked.
func (t *target) readKeyLanes(ctx context.Context) error {
	if !t.HasKeyLanes() {
		return nil
	}

	t.lanes = &keyLanes{ofSent: make(map[*reconcile.Kept]string), blocked: make(map[string]bool)}
	leaders, err := t.Table().Leaders(ctx)
	if err != nil {
		return t.Site.Unreachable(system.PartDatabase, err)
	}
	for _, leader := range leaders {
		t.lanes.blocked[leader.Lane] = true
	}

	return nil
}

// enterLane takes a message that is about to be sent, and so still has its body. The message is then in flight, unless its
// lane is blocked.
func (t *target) enterLane(m *reconcile.Kept) {
	if t.lanes != nil {
		lane := t.KeyLaneOf(m)
		if t.lanes.blocked[lane] {
			m.Behind = true
			return
		}
		t.lanes.ofSent[m] = lane
	}

	t.inFlight = append(t.inFlight, m)
}

// leaveLane takes a message that the replay has finished waiting for, and blocks its lane if later messages must not pass
// it. It returns false while that is not known: a dead letter is stored before its hold, and its row is deleted after both.
func (t *target) leaveLane(ctx context.Context, m *reconcile.Kept) (left bool, err error) {
	if t.lanes == nil {
		return true, nil
	}

	lane := t.lanes.ofSent[m]
	blocks := !m.State.Accounted()
	if m.State == reconcile.Dead {
		leaders, err := t.Table().Leaders(ctx)
		if err != nil {
			return false, t.Site.Unreachable(system.PartDatabase, err)
		}
		if slices.ContainsFunc(leaders, func(l queued.Leader) bool { return l.EventID == m.EventID() }) {
			return false, nil
		}
		blocks = slices.ContainsFunc(leaders, func(l queued.Leader) bool { return l.IsHold && l.Lane == lane })
	}

	if blocks {
		t.lanes.blocked[lane] = true
	}
	delete(t.lanes.ofSent, m)

	return true, nil
}

// putReplayFirst makes the live messages of a database's blocked lanes wait behind the replayed ones. It may be repeated.
func putReplayFirst(ctx context.Context, in incident, d *database) error {
	consumers, err := in.restoredConsumers(ctx)
	if err != nil {
		return err
	}

	for _, c := range consumers {
		if c.Database != d.Name || !c.HasKeyLanes() {
			continue
		}
		leaders, err := c.Table().Leaders(ctx)
		if err != nil {
			return d.failed(err)
		}
		if len(leaders) == 0 {
			continue
		}

		// For a moment, the consumer may still take such a lane for empty, and store a live message in its front.
		if err := backoff.Sleep(ctx, recovery.Notice); err != nil {
			return err
		}
		if err := c.Table().PutReplayFirst(ctx); err != nil {
			return d.failed(err)
		}
	}

	return nil
}
