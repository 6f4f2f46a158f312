package offsets

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Log reads topics for operators. It joins no consumer group, and sees only committed records.
type Log interface {
	// Partitions returns the bounds of each partition of a topic, without a group's offset. A missing topic
	// has no partitions.
	Partitions(ctx context.Context, topic string) (map[int32]Found, error)
	// Committed returns the offsets of a queue's group, by partition.
	Committed(ctx context.Context, topic, queue string) (map[int32]int64, error)
	// Cut returns the offset below p.Reached at which the log was truncated, or else math.MaxInt64.
	Cut(ctx context.Context, p Position) (int64, error)
	// Copied is Committed with the commits that name another topic ID. A mirror copies that note with the offset.
	Copied(ctx context.Context, topic, queue string) (map[int32]int64, error)
	// Foreign is Committed with only the offsets that another program has committed.
	Foreign(ctx context.Context, topic, queue string) (map[int32]int64, error)
	// OffsetAt returns the first offset whose timestamp is not before a time, or -1.
	OffsetAt(ctx context.Context, topic string, partition int32, at time.Time) (int64, error)
	// Read returns one page of the records from p.Next on, and the offset that follows the page. The page is empty if
	// it had only aborted or compacted records.
	Read(ctx context.Context, p Position) (page []Record, next int64, err error)
}

// Record is a record as its consumer gets it.
type Record struct {
	Message *message.Message
	Lane    string
	Offset  int64
	// Key is the record key, also without lanes.
	Key   string
	Stamp Stamp
	// Time is usually by the producer's clock.
	Time time.Time
}
