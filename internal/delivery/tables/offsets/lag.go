package offsets

import (
	"context"
	"slices"
)

// Lag counts from the stored positions, or else from the group's offsets.
func Lag(logs map[int32]Found, rows []Position) (records int, known bool) {
	stored := ByPartition(rows)
	for n, f := range logs {
		next := nextOffset(stored, n, f)
		records += int(max(0, f.End-max(next, f.Start)))
		known = known || next >= 0
	}

	return records, known || len(rows) > 0 || records == 0
}

// nextOffset returns -1 if the partition has neither a row nor an offset of the group.
func nextOffset(stored map[int32]Position, partition int32, f Found) int64 {
	if row, ok := stored[partition]; ok && row.TopicID == f.TopicID {
		return row.Next
	}

	return f.Group
}

// maxEmptyPages limits how many pages without a record LagIsEmpty reads in each partition.
const maxEmptyPages = 10

// LagIsEmpty reports whether the Lag is proven to have only offsets that no handler gets: transaction markers, and
// aborted or compacted records. It stops at the first record. After an error, nothing is proven.
func LagIsEmpty(ctx context.Context, log Log, topic string, logs map[int32]Found, rows []Position) bool {
	stored := ByPartition(rows)
	for n, f := range logs {
		at := Position{Topic: topic, TopicID: f.TopicID, Partition: n, Next: max(nextOffset(stored, n, f), f.Start)}
		for pages := 0; at.Next < f.End; pages++ {
			page, next, err := log.Read(ctx, at)
			hasRecord := slices.ContainsFunc(page, func(r Record) bool { return r.Offset < f.End })
			if err != nil || hasRecord || pages == maxEmptyPages {
				return false
			}
			at.Next = next
		}
	}

	return true
}

// ByPartition indexes the rows of one queue.
func ByPartition(rows []Position) map[int32]Position {
	all := make(map[int32]Position, len(rows))
	for _, row := range rows {
		all[row.Partition] = row
	}

	return all
}
