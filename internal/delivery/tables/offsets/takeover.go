package offsets

import (
	"net/url"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	oldGroupColumns = "old_group, old_offset"
	handBackColumn  = "hand_back"
)

// OldGroup is the consumer group of the program that has read a partition before this queue. It can be the queue's own
// group. The zero value means that nothing was taken over.
type OldGroup struct {
	Name string
	// Offset is where that program had stopped.
	Offset int64
}

// SetHandBack sets HandBack in all rows of a queue. It keeps their versions, so that the owners keep their progress.
// It reports whether that has changed a row.
func SetHandBack(q *sqldb.Tx, broker, queue string, on bool) bool {
	return q.Affected("UPDATE "+Table+" SET "+handBackColumn+" = ? "+
		"WHERE broker = ? AND queue = ? AND coalesce("+handBackColumn+", 0) <> ?",
		flag(on), url.QueryEscape(broker), url.QueryEscape(queue), flag(on)) > 0
}

func flag(on bool) int {
	if on {
		return 1
	}

	return 0
}

// CompareOld returns the position that follows from the old group's current offset. f is what Compare got.
func (p Position) CompareOld(offset int64, f Found) Position {
	stoppedOtherwise := p.Stopped != "" && p.Stopped != OldGroupMoved
	if stoppedOtherwise || offset <= p.Old.Offset {
		return p
	}
	f.Group = offset

	return p.stop(OldGroupMoved, f)
}

// AwaitsTakeOver reports whether the partition was handed back, and an operator wants it to be read again.
func (p Position) AwaitsTakeOver() bool { return p.Stopped == HandedBack && !p.HandBack }

// TakeOverAt returns the position that goes on after another program has handled the records below an offset.
func (p Position) TakeOverAt(offset int64) Position {
	if offset > p.Next {
		p.First = offset // the records before it have no claims
		p.Next = offset
	}
	p.Old.Offset = max(p.Old.Offset, offset)
	p.Stopped = ""

	return p
}

// SetWait says why this process stays out of a queue's group although it is ready. nil ends the wait.
func (l *Link) SetWait(queue string, why error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.waits == nil {
		l.waits = make(map[string]error)
	}
	l.waits[queue] = why
}

// Wait returns what SetWait got. A nil Link never waits.
func (l *Link) Wait(queue string) error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.waits[queue]
}
