// Package offsets is the table sekali_offsets: how far each queue has read each partition of its Kafka topic. Package
// queued has its migration.
//
// The owner of a partition and operators both change a row by compare-and-set. The owner reads its rows every few
// seconds, so an operator's decision needs no connection to Kafka.
package offsets

import (
	"fmt"
	"time"
)

// Reason says why a partition is stopped. The values are stored.
type Reason string

// The reasons. The empty Reason means that the partition is read.
const (
	// GroupAhead means that the database was restored, or that another consumer has used the group.
	GroupAhead Reason = "group-ahead"
	// Deleted means that Kafka has deleted records before they were read.
	Deleted Reason = "records-deleted"
	// BeyondEnd means that Kafka has lost records after they were read.
	BeyondEnd Reason = "beyond-end"
	// Recreated means that the topic has another ID.
	Recreated Reason = "topic-recreated"
)

// Found is what Kafka has said about a partition.
type Found struct {
	// TopicID is empty if the cluster has no topic IDs.
	TopicID string
	// Group is the committed offset of the consumer group, or -1.
	Group int64
	// Start is the offset of the oldest record, and End follows the newest record.
	Start, End int64
}

// Position is one row.
type Position struct {
	Broker, Queue  string
	Partition      int32
	Topic, TopicID string

	// First is where the queue began to read. All records from First to below Next are done.
	First, Next int64
	// Reread asks the owner to read from Next even if the group is ahead. The owner answers by clearing Reread, and
	// setting RepeatUntil to the end of the log.
	Reread bool
	// RepeatUntil is the offset below which records may have run before a restore.
	RepeatUntil int64

	Stopped Reason
	// Found is what stopped the partition. After Adopt, it stays until the owner has replaced the group's offset.
	Found Found

	// Version is 0 before the row is stored.
	Version int64
	// Updated is the time of the last change. Save ignores it.
	Updated time.Time
}

// Repeating reports whether records still have to be read again.
func (p Position) Repeating() bool { return p.Reread || p.Next < p.RepeatUntil }

// Adopt returns the position that accepts what was found. ok is false if the partition is not stopped.
func (p Position) Adopt() (adopted Position, ok bool) {
	switch p.Stopped {
	case GroupAhead:
		p.Next = p.Found.Group
	case Deleted:
		p.Next = p.Found.Start
	case BeyondEnd:
		p.Next, p.First, p.RepeatUntil = p.Found.End, min(p.First, p.Found.End), 0
	case Recreated:
		p.Next, p.First, p.RepeatUntil, p.TopicID = p.Found.Start, p.Found.Start, 0, p.Found.TopicID
	default:
		return p, false
	}
	p.Stopped = ""

	return p, true
}

// ReadAgain returns the position from which the owner reads records as repeated work. The owner need not have noticed the
// restore yet. A partition that is stopped for another reason than GroupAhead still needs Adopt.
func (p Position) ReadAgain() Position {
	if p.Reread = true; p.Stopped == GroupAhead {
		p.Stopped, p.Found = "", Found{}
	}

	return p
}

// Problem says why the partition is stopped, with topic and offsets. It is empty if the partition is read.
func (p Position) Problem() string {
	why := string(p.Stopped) // a reason of a later release
	switch p.Stopped {
	case "":
		return ""
	case GroupAhead:
		why = fmt.Sprintf("its group is at offset %d, so the database was restored or another consumer ran", p.Found.Group)
	case Deleted:
		why = fmt.Sprintf("Kafka has deleted offsets %d to %d unread", p.Next, p.Found.Start-1)
	case BeyondEnd:
		why = fmt.Sprintf("Kafka has lost the records from offset %d on", p.Found.End)
	case Recreated:
		why = fmt.Sprintf("the topic was deleted and created again, and begins at offset %d", p.Found.Start)
	}

	return fmt.Sprintf("partition %d of topic %q is stopped at offset %d: %s", p.Partition, p.Topic, p.Next, why)
}
