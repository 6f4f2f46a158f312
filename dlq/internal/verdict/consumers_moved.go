package verdict

// After "inbox accept-queue", a consumer reads a new queue, while its letters still name the old one until an edit moves
// them. Its claims still judge those letters. But a name alone does not show that it is their consumer, because another
// service can have a consumer with the same name. So the audit log of its inbox must show that it has left their queue.

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// QueueMoves reads the changes of queues from the audit logs, each log once. Check err before you rely on its answers.
type QueueMoves struct {
	byInbox map[*inbox.Inbox][]driver.Action
	Err     error // of a log that could not be read
}

// NewQueueMoves returns a reader that has read no log yet.
func NewQueueMoves() *QueueMoves { return &QueueMoves{byInbox: make(map[*inbox.Inbox][]driver.Action)} }

// HasLeft reports whether a consumer has read a queue, and moved to another. queue is a name as in the registry.
func (m *QueueMoves) HasLeft(ctx context.Context, c *dead.Registered, queue string) bool {
	if _, asked := m.byInbox[c.Inbox]; !asked {
		all, err := private.Of(c.Inbox).Actions(ctx, math.MaxInt32)
		if err != nil && inbox.ClassOf(err) != driver.Config { // a service may lack the permission: the verdict stays Unknown
			m.Err = fmt.Errorf("inbox %q: %w", c.InboxName, err)
		}
		m.byInbox[c.Inbox] = slices.DeleteFunc(all, func(a driver.Action) bool { return a.Action != audit.ActionQueue })
	}

	return slices.ContainsFunc(m.byInbox[c.Inbox], func(a driver.Action) bool {
		return slices.Contains(dead.Names(c.Consumer), a.Consumer) && audit.ChangedFrom(a.Detail, queue)
	})
}

// FormerReader returns the consumer that a letter names if it has left the letter's queue, or else nil.
func (m *QueueMoves) FormerReader(ctx context.Context, all []dead.Registered, l *dead.Letter) *dead.Registered {
	for i := range all {
		c := &all[i]
		if slices.Contains(dead.Names(c.Consumer), l.Consumer) && m.HasLeft(ctx, c, dead.RegisteredQueue(l)) {
			return c
		}
	}

	return nil
}

// leaveBehind changes the judgement on a letter whose consumer has left its queue. The letter may be resolved where it
// is. But perhaps nothing reads that queue any more, so only AcceptUnknown sends it there. A conflict or a split
// rests on a claim, so it shows before the move, and the letter stays.
func (j *Judgement) leaveBehind(l *dead.Letter, c *dead.Registered, why string) {
	j.Inbox = ""
	if j.Verdict == Processed {
		return
	}

	j.MoveTo = QueueFor(c, l)
	if j.Verdict == Conflict || j.Verdict == Split {
		j.Why += "; " + why
		return
	}

	j.Verdict = Unknown
	j.Compared = false
	j.Why = why
}

// QueueFor returns the consumer's queue as Edit.Queue must name it for a letter.
func QueueFor(c *dead.Registered, l *dead.Letter) string {
	queue := wire.ParseQueueID(c.Queue)
	switch l.VirtualHost {
	case queue.Host:
		return queue.Name
	case "":
		return c.Queue
	}

	return queue.Hosted()
}
