// Package offsets is the table sekali_offsets: how far each queue has read each partition of its Kafka topic. Package
// queued has its migration.
//
// The owner of a partition and operators both change a row by compare-and-set. The owner reads its rows every few
// seconds, so an operator's decision needs no connection to Kafka.
//
// # Positions
//
// Once a second, a partition's owner stores the offset of its first unfinished record, and then commits exactly that offset
// to the group. Every five seconds, it compares the row with Kafka. If the group is behind, or has no offset, the row
// counts. Any other contradiction stops the partition, which is a state of the row. The metadata of each commit says where
// the queue began, so a restore to a time before the first start is noticed, too.
//
// The row records a leader epoch, which reveals a truncated log. After a truncation, "sekali offsets accept" continues at
// the point of truncation, or at the position if that is lower.
//
// # Finished records above the position
//
// A record above the position can finish without a claim, as a skipped record or a dead letter does. The column settled
// describes such records, so that neither the next owner nor a recovery delivers them again. It lists the exceptions, with
// two or three bytes for each unfinished record in memory. It is in the position's row, so a restore sets both back
// together.
//
// A hot or stuck key is fetched at its own pace. The position waits for that key, so a new owner fetches more records again.
package offsets

import (
	"cmp"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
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
	// OldGroupMoved means that the program which this queue has replaced ran again, in its own group.
	OldGroupMoved Reason = "old-group-moved"
	// HandedBack means that the group has the position, and that no later record has run. Adopt does not end it.
	HandedBack Reason = "handed-back"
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

// OtherTopic reports whether two topic IDs are known, and differ.
func OtherTopic(a, b string) bool { return a != b && a != "" && b != "" }

// Position is one row.
type Position struct {
	Broker, Queue  string
	Partition      int32
	Topic, TopicID string

	// First is where the queue began to read. All records from First to below Next are done.
	First, Next int64
	// Settled has further records that are done. It may be nil.
	Settled *Settled
	// Reached covers the records that are done, also above Next.
	Reached Reached
	// Group is the consumer group that has last stored the position. It is empty if that is unknown.
	Group string
	// Old is the group from which the partition was taken over.
	Old OldGroup
	// HandBack asks the owner to stop with HandedBack. Only SetHandBack changes it in a stored row.
	HandBack bool

	Stopped Reason
	// Found is what stopped the partition. After Adopt, it stays until the owner has replaced the group's offset.
	Found Found

	// Version is 0 before the row is stored.
	Version int64
	// Updated is the time of the last change. Save ignores it.
	Updated time.Time
}

// Compare returns the position with the Stopped and Found that follow from what Kafka has. While an owner runs, read
// f.Group before the row, and f.End after the row. Otherwise its progress looks like a fault. If the log was
// truncated below p.Reached, f.End must be the offset of the cut.
func (p Position) Compare(f Found) Position {
	overruled := p.Stopped == "" && f.Group == p.Found.Group

	switch {
	case OtherTopic(f.TopicID, p.TopicID):
		return p.stop(Recreated, f)
	case p.Stopped == GroupAhead: // the group's offsets can expire
		f.Group = max(f.Group, p.Found.Group)
		return p.stop(GroupAhead, f)
	case p.Stopped != "" && p.Stopped != Deleted && p.Stopped != Recreated: // new records hide BeyondEnd
		return p
	case f.Group > p.Next && !overruled:
		return p.stop(GroupAhead, f)
	case p.Next < f.Start:
		return p.stop(Deleted, f)
	case p.Next > f.End:
		return p.stop(BeyondEnd, f)
	case p.Reached.Until > f.End, p.Settled != nil && p.Settled.Until > f.End:
		f.End = p.Next // where Adopt goes on: the records that are left may be unfinished
		return p.stop(BeyondEnd, f)
	case !overruled:
		p.Stopped, p.Found = "", Found{}
	}
	p.TopicID = cmp.Or(f.TopicID, p.TopicID)

	return p
}

// stop does not change a stopped row for new records alone.
func (p Position) stop(why Reason, f Found) Position {
	known := p.Found
	if known.End = f.End; p.Stopped != why || known != f {
		p.Stopped, p.Found = why, f
	}

	return p
}

// Adopt returns the position that accepts what was found. ok is false if the partition is not stopped.
func (p Position) Adopt() (adopted Position, ok bool) {
	switch p.Stopped {
	case GroupAhead:
		p.Next = p.Found.Group
	case OldGroupMoved:
		p = p.TakeOverAt(p.Found.Group)
	case Deleted:
		p.Next = p.Found.Start
	case BeyondEnd:
		p.Next, p.First = p.Found.End, min(p.First, p.Found.End)
		p.Settled = nil
		p.Reached.Until = min(p.Reached.Until, p.Next)
	case Recreated:
		p.Next, p.First, p.TopicID = p.Found.Start, p.Found.Start, p.Found.TopicID
		p.Settled = nil
		p.Reached = Reached{}
		p.Old.Offset = p.Next
	default:
		return p, false
	}
	p.Stopped = ""

	return p, true
}

// Problem says why the partition is stopped, with topic and offsets. It is empty if the partition is read.
func (p Position) Problem() string {
	why := string(p.Stopped) // a reason of a later release
	switch p.Stopped {
	case "":
		return ""
	case GroupAhead:
		why = fmt.Sprintf("its group is at offset %d, so the database was restored or another consumer ran", p.Found.Group)
	case OldGroupMoved:
		why = fmt.Sprintf("the old group %q has moved from offset %d to %d", p.Old.Name, p.Old.Offset, p.Found.Group)
		if twice := min(p.Next, p.Found.Group) - p.Old.Offset; twice > 0 {
			why += fmt.Sprintf(", and both have read offsets %d to %d", p.Old.Offset, p.Old.Offset+twice-1)
		}
	case HandedBack:
		why = "it was handed back to another program"
	case Deleted:
		why = fmt.Sprintf("Kafka has deleted offsets %d to %d unread", p.Next, p.Found.Start-1)
	case BeyondEnd:
		why = fmt.Sprintf("Kafka has lost the records from offset %d on", p.Found.End)
	case Recreated:
		why = fmt.Sprintf("the topic was deleted and created again, and begins at offset %d", p.Found.Start)
	}

	return fmt.Sprintf("partition %d of topic %q is stopped at offset %d: %s", p.Partition, p.Topic, p.Next, why)
}

// HarmlessCause says how development can have stopped the partition, with the remedy. It is empty if that is unlikely.
func (p Position) HarmlessCause() string {
	switch {
	case p.Stopped == GroupAhead && p.Next == p.First:
		return advice.AfterResetOfPositions
	case p.Stopped == Recreated:
		return advice.OnCopy
	default:
		return ""
	}
}
