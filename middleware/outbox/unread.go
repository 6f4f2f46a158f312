package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// A Watermill application may publish to topics that no one reads, and its publisher need not say which those are. Such
// events must neither raise an alarm nor fill the database. But if a reader's queue is deleted by mistake, its events must
// not be lost. So the relay remembers which topics had a reader:
//
//   - If a queue has taken an event of the topic within readFor, its events wait, and are then set aside for an operator.
//   - Otherwise the topic is unread. Its events are set aside, too, but need no operator, and only the newest ones stay.

const (
	// readFor is how long a topic counts as read after its last routed event.
	readFor = 72 * time.Hour
	// recordEvery is how often a relay records that a queue takes a topic.
	recordEvery = time.Hour
	// firstReaderWait is how long an unread topic waits for its first queue, as when its producer starts before its
	// consumer. It ends before the minute after which sekali status reports a topic that waits.
	firstReaderWait = 45 * time.Second
	// shortestWait is what a relay leaves of that wait for events that are older already, as after a deploy.
	shortestWait = 10 * time.Second
	// maxAwaited limits unreadTopics.since, because the names of temporary topics never repeat.
	maxAwaited = 10_000
	// trimEvery is how many unread events a relay sets aside before it deletes the oldest ones.
	trimEvery = 1000
)

// unreadTopics is what a relay remembers of readers. Its maps are keyed by stored topic.
type unreadTopics struct {
	table topicTable

	recorded      map[string]bool // as routed; emptied at recordedUntil
	recordedUntil time.Time
	recordAt      time.Time // the next try after a failure

	since      map[string]time.Time // when the wait of an unread topic began
	beforeTrim int                  // events that may be set aside until the next trim
}

func newUnreadTopics(o *Outbox) *unreadTopics {
	return &unreadTopics{table: topicTable{outbox: o}, since: make(map[string]time.Time)}
}

// optionalRoute returns nil unless err is the result of an event that found no queue, and may not need one.
func optionalRoute(err error) *port.OptionalRouteError {
	optional, _ := errors.AsType[*port.OptionalRouteError](err)
	return optional
}

// recordRouted records the topics of confirmed events. A failure holds up no event: the topic only counts as unread.
func (r *relay) recordRouted(ctx context.Context, sent []*row) {
	u := r.unread
	now := time.Now()
	isApplication := r.holder.Publishers != ""
	if !isApplication || now.Before(u.recordAt) {
		return
	}
	if now.After(u.recordedUntil) {
		u.recorded = make(map[string]bool)
		u.recordedUntil = now.Add(recordEvery)
	}

	var topics []string
	for _, row := range sent {
		if row.keepable && !u.recorded[row.topic] && len(u.recorded) < outboxlink.MaxTopics {
			u.recorded[row.topic] = true
			topics = append(topics, row.topic)
		}
	}

	if err := u.table.recordRouted(ctx, topics); err != nil {
		clear(u.recorded)
		u.recordAt = now.Add(failLimit)
		r.outbox.warnOnce(ctx, "", "outbox: the relay cannot record which topics have readers, and will try again", "err", err)
	}
}

// settleOptional decides about the rows whose reasons are a port.OptionalRouteError.
func (r *relay) settleOptional(ctx context.Context, rows []*row, reasons []error) error {
	if len(rows) == 0 {
		return nil
	}
	hadReader, err := r.unread.table.withReaders(ctx, rows)
	if err != nil {
		return fmt.Errorf("read which topics had readers: %w", err)
	}

	if err := r.unread.beginWaits(ctx, rows); err != nil {
		return fmt.Errorf("read the age of events without a reader: %w", err)
	}

	var allowed, needed, unread []*row
	var whyNeeded []error
	paused := make(map[string]bool)
	for i, row := range rows {
		switch {
		case r.mayDrop(row):
			allowed = append(allowed, row)
		case !optionalRoute(reasons[i]).ByTopic:
			unread = append(unread, row)
		case hadReader[row.id]:
			needed = append(needed, row)
			whyNeeded = append(whyNeeded, reasons[i])
		case paused[row.topic]:
			continue
		case r.awaitsFirstReader(row.topic):
			paused[row.topic] = true
			throttle := r.table.throttles.pause(row, unroutedRows, time.Now())
			r.noteUnrouted(ctx, throttle, decode(row.topic), r.firstReaderLimit(), reasons[i])
		default:
			unread = append(unread, row)
		}
	}

	if err := r.dropAllowed(ctx, allowed); err != nil {
		return err
	}
	if err := r.setAsideUnread(ctx, unread); err != nil {
		return err
	}

	return r.awaitRoute(ctx, needed, whyNeeded)
}

// mayDrop reports whether both the relay's service and the row's writer have set AllowUnroutable.
func (r *relay) mayDrop(row *row) bool {
	isOwn := row.writer.Service == "" || row.writer.Service == r.sender.service
	return r.outbox.config.AllowUnroutable && (isOwn || row.writer.Unroutable == outboxrow.DropUnroutable)
}

// beginWaits notes the topics that find no queue for the first time. Their wait counts from their oldest event. Otherwise
// each relay of a rolling deploy would begin it anew, until sekali status reports the events as overdue.
func (u *unreadTopics) beginWaits(ctx context.Context, rows []*row) error {
	if len(u.since) >= maxAwaited {
		clear(u.since)
	}

	var ids []int64
	for _, row := range rows {
		if u.since[row.topic].IsZero() {
			ids = append(ids, row.id)
		}
	}
	if len(ids) == 0 {
		return nil
	}

	ages, err := u.table.oldestByTopic(ctx, ids)
	if err != nil {
		return err
	}
	now := time.Now()
	for _, row := range rows {
		if u.since[row.topic].IsZero() {
			u.since[row.topic] = now.Add(-min(ages[row.topic], firstReaderWait-shortestWait))
		}
	}

	return nil
}

// awaitsFirstReader reports whether the events of an unread topic stay in the outbox for now.
func (r *relay) awaitsFirstReader(topic string) bool {
	hasRoom := r.table.throttles[topic] != nil || len(r.table.throttles) < unroutedTopics

	return hasRoom && time.Since(r.unread.since[topic]) < r.firstReaderLimit()
}

func (r *relay) firstReaderLimit() time.Duration {
	return min(firstReaderWait, r.outbox.config.UnroutableWait)
}

// dropAllowed removes rows as if they were sent. It counts them first, so that a crash cannot hide a drop.
func (r *relay) dropAllowed(ctx context.Context, rows []*row) error {
	if len(rows) == 0 {
		return nil
	}
	if err := r.unread.table.countAllowed(ctx, len(rows)); err != nil {
		return fmt.Errorf("count dropped events: %w", err)
	}

	r.table.throttles.update(rows, nil, time.Now())
	if err := r.remove(ctx, rows); err != nil {
		return fmt.Errorf("drop events that no queue takes: %w", err)
	}

	return nil
}

func (r *relay) setAsideUnread(ctx context.Context, rows []*row) error {
	if len(rows) == 0 {
		return nil
	}

	r.table.throttles.update(rows, nil, time.Now())
	if err := r.table.setAsideUnread(ctx, rows); err != nil {
		return fmt.Errorf("set events without a reader aside: %w", err)
	}
	r.outbox.warnOnce(ctx, "", "outbox: a topic has no reader, so its newest events are set aside: see sekali status",
		"topic", decode(rows[0].topic))

	u := r.unread
	u.beforeTrim -= len(rows)
	if u.beforeTrim > 0 {
		return nil
	}
	if err := u.table.trim(ctx); err != nil {
		return fmt.Errorf("delete the oldest events without a reader: %w", err)
	}
	u.beforeTrim = trimEvery

	return nil
}
