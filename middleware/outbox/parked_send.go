package outbox

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const (
	// mergedTopics limits the topics in a page of parked rows, because each needs a query.
	mergedTopics = 32
	// bindingTime is how long the parked messages wait after a topic has got a queue. A script or a reader that does not take
	// the lock can bind its other topics meanwhile.
	bindingTime = time.Second
	// lockPatience is how long they wait for that lock.
	lockPatience = 30 * time.Second
)

// sendParked sends a page of parked rows, or tries the oldest rows of the topics without a queue. It reports whether more
// is to be done at once.
func (r *relay) sendParked(ctx context.Context) (busy bool, err error) {
	begun, cancel := lasting(ctx)
	defer cancel()

	rs := &r.routes
	if err := r.findParked(begun); err != nil {
		return false, fmt.Errorf("look for messages that wait for a queue: %w", err)
	}
	if len(rs.parked) == 0 || rs.isAdopting || time.Now().Before(rs.pausedUntil) {
		return rs.isAdopting, nil
	}

	page, err := r.nextParked(begun)
	if err != nil {
		return false, err
	}
	sent := r.outbox.Sent()
	if err := r.sendParkedPage(ctx, page.rows); err != nil {
		return false, err
	}

	if page.isLast && len(page.rows) > 0 {
		// Under constant traffic, the topics are empty only now, before the next page of sekali_outbox adds to them.
		_, err = r.nextParked(begun)
	}

	return len(page.rows) > 0 || !page.isLast || r.outbox.Sent() > sent, err
}

// parkedPage has the oldest parked rows of the topics that may have a queue.
type parkedPage struct {
	rows   []*row
	isLast bool // no newer row can be sent now
}

// nextParked reads a page. If nothing is left to send, the topics without rows go through sekali_outbox again. They all
// change at once, or the new messages of one would overtake the parked messages of another.
func (r *relay) nextParked(ctx context.Context) (page parkedPage, err error) {
	t, now := &r.parked, time.Now()
	t.endSkips(now)
	positions, isLast, err := r.mergeParked(ctx, r.sendableTopics(now))
	if err != nil {
		return page, fmt.Errorf("read the messages that waited for a queue: %w", err)
	}
	rows, err := r.readParked(ctx, positions)
	if err != nil {
		return page, err
	}

	onlyLateRows := len(positions) > 0 && len(rows) == 0
	page = parkedPage{rows: t.throttles.trim(rows, isLast, now), isLast: isLast || onlyLateRows}
	if page.isLast && len(page.rows) == 0 {
		maps.DeleteFunc(r.routes.parked, func(_ string, topic *parkedTopic) bool { return topic.isEmpty })
	}

	return page, nil
}

// sendableTopics returns the topics whose parked rows take part in the next page.
func (r *relay) sendableTopics(now time.Time) []*parkedTopic {
	return r.routes.matching(func(t *parkedTopic) bool {
		return t.noRoute == nil && !t.isEmpty && !r.parked.isPaused(t.name, now)
	})
}

// mergeParked returns the positions of the oldest rows of some topics. isLast says that the topics have no others.
func (r *relay) mergeParked(ctx context.Context, topics []*parkedTopic) (merged []position, isLast bool, err error) {
	if len(topics) == 0 {
		return nil, true, nil
	}

	var ends []position // rows after these may be missing from the result
	slices.SortFunc(topics, func(a, b *parkedTopic) int { return a.oldest.compare(b.oldest) })
	if len(topics) > mergedTopics {
		ends = append(ends, topics[mergedTopics].oldest)
		topics = topics[:mergedTopics]
	}

	limit := min(r.parked.limit, 4*r.parked.limit/len(topics)+1)
	found, err := r.locate(ctx, topics, limit)
	if err != nil {
		return nil, false, err
	}
	for _, positions := range found {
		if len(positions) == limit {
			ends = append(ends, positions[limit-1])
		}
	}

	merged = slices.SortedFunc(slices.Values(slices.Concat(found...)), position.compare)
	if len(merged) > r.parked.limit {
		ends = append(ends, merged[r.parked.limit-1])
	}
	if len(ends) == 0 {
		return merged, true, nil
	}
	end := slices.MinFunc(ends, position.compare)

	return slices.DeleteFunc(merged, func(p position) bool { return p.compare(end) > 0 }), false, nil
}

// locate returns the positions of the first rows of each topic, and notes where the topics begin.
func (r *relay) locate(ctx context.Context, topics []*parkedTopic, limit int) ([][]position, error) {
	found, err := r.parked.positions(ctx, topics, position{}, limit)
	if err != nil {
		return nil, err
	}

	for i, topic := range topics {
		topic.isEmpty = len(found[i]) == 0
		if !topic.isEmpty {
			topic.oldest = found[i][0]
			continue
		}

		topic.oldest = position{}
		if topic.noRoute != nil { // an operator has discarded its rows, or has moved them to another topic
			topic.noRoute = nil
			r.routes.findAt = time.Time{}
		}
	}

	return found, nil
}

// readParked returns no rows if the database has just turned out to be a copy.
func (r *relay) readParked(ctx context.Context, positions []position) (rows []*row, err error) {
	if len(positions) == 0 {
		return nil, nil
	}

	known := r.parked.notWithheld
	err = r.environment.Take(ctx, func(state environment.State) (err error) {
		r.follow(state)
		rows = nil
		if r.parked.notWithheld == known {
			rows, err = r.parked.rowsAt(ctx, positions)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the messages that waited for a queue: %w", err)
	}

	return rows, nil
}

// sendParkedPage applies rule 4 of routes.go, and sends the page, which may be empty.
func (r *relay) sendParkedPage(ctx context.Context, page []*row) error {
	rs := &r.routes
	isProbeDue := !time.Now().Before(rs.probeAt) && len(rs.unrouted()) > 0
	hasNewTopic := slices.ContainsFunc(page, func(row *row) bool { return !rs.isRouted(row.topic) })
	if isProbeDue || hasNewTopic {
		unlock, ok := r.lockBindings(ctx)
		if !ok {
			rs.pausedUntil = time.Now().Add(failFirst)
			return nil
		}
		defer unlock()

		if hasChanged, err := r.probe(ctx); hasChanged || err != nil {
			return err
		}
	}

	return r.sendRows(ctx, page)
}

// lockBindings keeps a reader from binding between two messages. One topic alone cannot get out of order that way.
func (r *relay) lockBindings(ctx context.Context) (unlock func(), ok bool) {
	rs := &r.routes
	locker, canLock := stack.PublisherAs[port.BindingLocker](r.target)
	if !canLock || len(rs.parked) < 2 {
		return func() {}, true
	}

	if unlock, ok := locker.TryLockBindings(ctx); ok {
		rs.lockedSince = time.Time{}
		return unlock, true
	}
	if rs.lockedSince.IsZero() {
		rs.lockedSince = time.Now()
	}

	return func() {}, time.Since(rs.lockedSince) > lockPatience
}

// probe tries the oldest message of each topic without a queue, one at a time and the oldest first. It stops when the broker
// does not return one. That topic and all that were not tried then take part in the next page.
func (r *relay) probe(ctx context.Context) (hasChanged bool, err error) {
	rs, began := &r.routes, time.Now()
	begun, cancel := lasting(ctx)
	defer cancel()

	topics := rs.unrouted()
	if len(topics) == 0 {
		return false, nil
	}
	found, err := r.locate(begun, topics, 1)
	if err != nil {
		return false, fmt.Errorf("read the messages that wait for a queue: %w", err)
	}
	oldest, err := r.readParked(begun, slices.Concat(found...))
	if err != nil {
		return false, err
	}

	for _, row := range oldest {
		sent := r.outbox.Sent()
		err := r.sendProbe(ctx, row)
		if err == nil && rs.isUnrouted(row.topic) {
			err = r.probeOtherHeaders(ctx, row)
		}

		hasSent := r.outbox.Sent() > sent
		if hasSent || !rs.isUnrouted(row.topic) {
			rs.reopen(began, hasSent)
			return true, err
		}
		if err != nil || ctx.Err() != nil {
			return true, err
		}
	}

	// Probes get a twentieth of the time at most. If topics take turns, they get all of that.
	wait := min(20*time.Since(began), time.Minute)
	if len(topics) < maxProbed {
		wait = max(wait, rs.probeWaits.Next())
	}
	rs.probeAt = time.Now().Add(wait)

	return false, nil
}

// sendProbe sends parked rows of a topic that had no queue.
func (r *relay) sendProbe(ctx context.Context, rows ...*row) error {
	begun, cancel := lasting(ctx)
	defer cancel()

	rows, err := r.withhold(begun, rows)
	if err != nil {
		return err
	}
	rows, err = r.parked.loaded(begun, rows)
	if err != nil {
		return fmt.Errorf("read the messages that wait for a queue: %w", err)
	}

	return r.dispatch(ctx, rows)
}

// reopen follows a probe that began at a time, and has found a change.
func (rs *routes) reopen(began time.Time, hasNewQueue bool) {
	for _, t := range rs.parked {
		if t.probedAt.Before(began) {
			t.noRoute = nil
		}
	}

	rs.probeAt = time.Time{}
	rs.probeWaits.Reset()
	if hasNewQueue && len(rs.parked) > 1 {
		rs.pausedUntil = time.Now().Add(bindingTime)
	}
}
