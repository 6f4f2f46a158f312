package outbox

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// refusedTopic implements outboxlink.Parts.RefusedTopic.
func (o *Outbox) refusedTopic(ctx context.Context) (string, error) {
	var topics []string
	err := o.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var topic string
			scan(&topic)
			topics = append(topics, topic)
		}, "SELECT DISTINCT topic FROM sekali_outbox_aside WHERE reason NOT IN (?, ?) AND "+o.owner.visible()+" LIMIT 2",
			outboxrow.UnreadReason, outboxrow.WithheldReason)
	})
	if err != nil || len(topics) != 1 {
		return "", err
	}

	return decode(topics[0]), nil
}

// unreadEvents implements outboxlink.Parts.Unread.
func (o *Outbox) unreadEvents(ctx context.Context) (outboxlink.Unread, error) {
	var unread outboxlink.Unread
	dropped, err := o.readDropped(ctx, &unread)
	if err != nil {
		return unread, fmt.Errorf("read the counts of dropped events: %w", err)
	}

	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var topic string
			var kept int64
			scan(&topic, &kept)
			unread.Kept += kept
			unread.Topics = append(unread.Topics, outboxlink.UnreadTopic{Topic: decode(topic), Kept: kept, Dropped: dropped[topic]})
		}, "SELECT topic, count(*) FROM sekali_outbox_aside WHERE "+isUnread+" AND "+o.owner.visible()+
			" GROUP BY topic ORDER BY count(*) DESC, topic")
	})
	if err != nil {
		return unread, fmt.Errorf("count the events without a reader: %w", err)
	}

	return unread, nil
}

// readDropped sets the totals of dropped events, and returns the counts by stored topic.
func (o *Outbox) readDropped(ctx context.Context, totals *outboxlink.Unread) (map[string]int64, error) {
	byTopic := make(map[string]int64)
	if !o.db.Catalog.Table(topicsTable) {
		return byTopic, nil
	}

	err := o.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var topic string
			var dropped, allowed int64
			scan(&topic, &dropped, &allowed)
			byTopic[topic] += dropped
			totals.Dropped += dropped
			totals.Allowed += allowed
		}, "SELECT topic, dropped, allowed FROM "+topicsTable+" WHERE dropped + allowed > 0 AND "+o.owner.visible())
	})
	if sqldb.IsDenied(err) { // a role may be older than the table
		return byTopic, nil
	}
	totals.CountsDrops = err == nil

	return byTopic, err
}
