package offsets

import (
	"context"
	"slices"
	"time"
)

// OldestUnread returns the earliest time in the first unread page of each partition, or latest if that is earlier.
// A partition without a valid row may begin at its oldest record.
func OldestUnread(ctx context.Context, log Log, topic string, rows []Position, latest time.Time) (time.Time, error) {
	partitions, err := log.Partitions(ctx, topic)
	if err != nil {
		return time.Time{}, err
	}

	oldest := latest
	for n, found := range partitions {
		from := Position{Topic: topic, TopicID: found.TopicID, Partition: n, Next: found.Start}
		i := slices.IndexFunc(rows, func(row Position) bool { return row.Partition == n })
		if i >= 0 && !OtherTopic(rows[i].TopicID, found.TopicID) {
			from.Next = max(found.Start, rows[i].Next)
		}

		var page []Record
		for len(page) == 0 && from.Next < found.End {
			page, from.Next, err = log.Read(ctx, from)
			if err != nil {
				return time.Time{}, err
			}
		}
		for _, r := range page {
			if r.Time.Unix() > 0 && r.Time.Before(oldest) { // a record need not have a time
				oldest = r.Time
			}
		}
	}

	return oldest, nil
}
