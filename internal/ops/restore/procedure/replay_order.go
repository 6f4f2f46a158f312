package procedure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
)

const (
	// maxFollowUps ends a chain of handlers that keep each other busy forever.
	maxFollowUps = 100
	// windowBytes limits the bodies of one window.
	windowBytes = 128 << 20
)

// orderedReplay sends the kept messages to all restored consumers, in windows of their time of sending. A window is
// handled before the next one is sent, and so are its follow-ups: the events that its handlers publish for restored
// consumers. So each message finds all that had committed before it was first sent.
type orderedReplay struct {
	step step
	in   incident

	tracker   *tracker
	streams   map[*target]*replay.Stream
	followers []*follower
	newer     newerBackups
	// markedLeftOut counts the marks recovery.LeftOut that this replay has set in each database.
	markedLeftOut map[*database]int
	// notBefore is the earliest due time for the next event from a restored producer's outbox. It follows the kept
	// messages of that producer's backup that the streams send, because these left the outbox first.
	notBefore map[*database]time.Time

	// waiting are the messages of windows and the follow-ups that are not sent yet.
	waiting []addressed
	// reached is the end of the latest window.
	reached time.Time
}

// replayInOrder returns how many records and kept messages it has sent. Also after an error, it records the end of each
// consumer's replay in the audit log.
func replayInOrder(ctx context.Context, s step, in incident, startedEarly databases, failed *failures) (sent int64, err error) {
	newer, err := findNewerBackups(ctx, in, startedEarly)
	if err != nil {
		return 0, err
	}

	r := &orderedReplay{
		step: s, in: in, tracker: newTracker(failed), newer: newer, markedLeftOut: make(map[*database]int),
		streams: make(map[*target]*replay.Stream), notBefore: make(map[*database]time.Time),
	}
	pace := replay.NewPace(replayConfig(s, in))
	for _, d := range in.restored.replaying() {
		if err := r.plan(ctx, d); err != nil {
			return 0, err
		}
	}

	var plans []*replay.Plan
	for _, to := range r.tracker.targets {
		stream := to.Stream(ctx, pace, func(m *reconcile.Kept) { r.tracker.setExpected(to.Plan, m, false) })
		defer func() { err = stream.Close(ctx, err) }()
		r.streams[to] = stream
		plans = append(plans, to.Plan)
	}

	records, err := reread(ctx, s, in, in.restored.replaying(), failed, func(reached time.Time) error {
		r.reached = times.Later(r.reached, reached)
		return r.flush(ctx)
	})
	if err != nil {
		return 0, err
	}
	if err := r.sendWindows(ctx); err != nil {
		return 0, err
	}
	if err := awaitHandled(ctx, s, plans, failed.goesOnAfter, replayRisk); err != nil { // a held message may have failed
		return 0, err
	}

	return records + pace.Sent(), failed.record(ctx)
}

// plan makes a dry run for a database, and adds its consumers to the targets.
func (r *orderedReplay) plan(ctx context.Context, d *database) error {
	planning := true // the streams use the filter again, but must not expect a claim anew

	config := replayConfig(r.step, r.in)
	config.DryRun = true
	config.Only = func(plan *replay.Plan, m *reconcile.Kept) bool {
		// These come another way: by their own retries, through a follower or readUnsent, or from Kafka.
		if r.tracker.failed.isOvertaken(plan, m) || isFollowUp(r.in.restored, m) || d.rereads(plan.Consumer) {
			return false
		}
		if planning && plan.IsSafe(m) {
			r.tracker.setExpected(plan, m, true)
			r.noteKept(m)
		}
		return true
	}
	result, err := runReplay(ctx, r.in, r.in.config.lostBy(d), config)
	if err != nil {
		return err
	}
	planning = false

	for _, plan := range filter(result.Plans, (*replay.Plan).CanSend) {
		to := &target{Plan: plan, serial: r.in.config.isSerial(plan)}
		if err := to.readKeyLanes(ctx); err != nil {
			return err
		}
		r.tracker.targets = append(r.tracker.targets, to)
	}

	f, err := newFollower(ctx, d)
	if err != nil {
		return err
	}
	r.followers = append(r.followers, f)

	return nil
}

// noteKept updates r.notBefore for a message that a stream will send.
func (r *orderedReplay) noteKept(m *reconcile.Kept) {
	producer := r.in.restored.named(m.Producer().Name)
	if producer == nil || m.At.After(producer.restore.At) {
		return
	}

	r.notBefore[producer] = times.Later(r.notBefore[producer], m.LocalAt.Add(time.Nanosecond))
}

// isSerial reports whether a consumer must get one message at a time, because only its own code knows their lanes.
func (c Config) isSerial(plan *replay.Plan) bool {
	return plan.Traits.OpaquePubSubs && plan.Ordered == nil && c.Window == 0
}

func (r *orderedReplay) sendWindows(ctx context.Context) error {
	r.reached = time.Time{} // the records from Kafka have advanced it

	unsent, err := r.readUnsent(ctx)
	if err != nil {
		return err
	}
	r.addWaiting(unsent, 0)

	for {
		if err := r.flush(ctx); err != nil {
			return err
		}
		taken, err := r.takeWindow()
		if err != nil {
			return err
		}
		if taken {
			continue
		}
		if len(r.waiting) == 0 {
			return nil
		}

		// The waiting messages have causes that are stuck, as behind a gap. Free the first.
		r.waiting[0].causes = nil
	}
}

// takeWindow advances r.reached to the oldest message that is not due yet, and reports whether there was one. It moves
// the kept messages up to that time from the streams to r.waiting. Without --window, they all have one time, as the
// messages of one batch of a relay do.
func (r *orderedReplay) takeWindow() (taken bool, err error) {
	start, err := r.nextTime()
	if err != nil || start.IsZero() {
		return false, err
	}
	end := start.Add(r.in.config.Window)
	r.reached = start

	size := 0
	for rows := 0; rows < reconcile.PageRows && size < windowBytes; rows++ {
		m, to, err := r.peekOldest()
		if err != nil {
			return false, err
		}
		if m == nil || m.LocalAt.After(end) {
			r.reached = end // only if the window is complete, or waiting messages would overtake the rest
			break
		}

		r.streams[to].Advance()
		r.reached = times.Later(r.reached, m.LocalAt)
		r.waiting = enqueue(r.waiting, address(m, to), r.reached)
		size += len(m.Message.Payload)
	}

	return true, nil
}

// nextTime returns where the next window starts, or zero. The events in a backup's outbox are in no stream, and can be
// older than the next kept message.
func (r *orderedReplay) nextTime() (next time.Time, err error) {
	kept, _, err := r.peekOldest()
	if kept != nil {
		next = kept.LocalAt
	}
	for _, m := range r.waiting {
		if m.due.After(r.reached) && (next.IsZero() || m.due.Before(next)) {
			next = m.due
		}
	}

	return next, err
}

// peekOldest returns the oldest next message of all streams, or nil at their end.
func (r *orderedReplay) peekOldest() (oldest *reconcile.Kept, to *target, err error) {
	for _, t := range r.tracker.targets {
		m, err := r.streams[t].Peek()
		if err != nil {
			return nil, nil, err
		}
		if m != nil && (oldest == nil || m.LocalAt.Before(oldest.LocalAt)) {
			oldest = m
			to = t
		}
	}

	return oldest, to, nil
}

// flush sends the waiting messages and their follow-ups, and waits for their handlers. It returns when all that is left
// needs a later window.
func (r *orderedReplay) flush(ctx context.Context) error {
	depth := 0
	for {
		sent, err := r.sendReady(ctx)
		if err == nil {
			err = r.step.await(ctx, replayRisk, r.tracker.poll)
		}
		recordErr := r.tracker.failed.record(ctx) // also after an error
		if err := cmp.Or(err, recordErr); err != nil {
			return err
		}

		followUps, err := r.readFollowUps(ctx)
		if err != nil || len(sent)+len(followUps) == 0 {
			return err
		}
		if len(sent) > 0 { // a long lane takes many rounds, but is no chain
			depth = slices.MinFunc(sent, func(a, b addressed) int { return cmp.Compare(a.depth, b.depth) }).depth
		}
		if len(followUps) > 0 {
			depth++
		}
		if depth > maxFollowUps {
			r.step.printf(Warning, "After %d steps, an old message still causes new ones. These follow with the timers.", maxFollowUps)
			return nil
		}

		r.addWaiting(followUps, depth)
		if len(r.waiting) == 0 {
			return nil
		}
	}
}

// addWaiting adds events that no stream has. They must be in the order of their outboxes.
func (r *orderedReplay) addWaiting(messages []addressed, depth int) {
	for _, m := range messages {
		r.tracker.setExpected(m.to.Plan, m.Kept, true)
		r.streams[m.to].PlanOneMore()
		m.depth = depth
		m.due = m.FirstTime()
		if floor := r.notBefore[m.outbox]; floor.After(m.due) && floor.After(r.reached) {
			m.due = floor.Add(time.Nanosecond) // in a window of its own, so that it keeps its place
			r.notBefore[m.outbox] = m.due
		}
		r.waiting = enqueue(r.waiting, m, r.reached)
	}
}

// sendReady sends the waiting messages that may run now, and returns them. No message is in flight when it is called.
func (r *orderedReplay) sendReady(ctx context.Context) ([]addressed, error) {
	ready, rest := chooseReady(r.waiting, r.reached, r.tracker.expects)
	r.waiting = rest
	sending := make(map[*target][]*reconcile.Kept)
	for _, m := range ready {
		sending[m.to] = append(sending[m.to], m.Kept)
		m.to.enterLane(m.Kept)
		if m.Behind {
			r.tracker.setExpected(m.to.Plan, m.Kept, false)
		}
	}

	for _, to := range r.tracker.targets {
		if err := r.streams[to].Send(ctx, sending[to]); err != nil {
			return nil, err
		}
	}

	return ready, nil
}
