package dlq

// After "inbox accept-queue", a consumer reads a new queue, while its letters still name the old one until an edit moves
// them. Its claims still judge those letters. But a name alone does not show that it is their consumer, because another
// service can have a consumer with the same name. So the audit log of its inbox must show that it has left their queue.

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// queueMoves reads the changes of queues from the audit logs, each log once. Check err before you rely on its answers.
type queueMoves struct {
	byInbox map[*inbox.Inbox][]driver.Action
	err     error // of a log that could not be read
}

func newQueueMoves() *queueMoves { return &queueMoves{byInbox: make(map[*inbox.Inbox][]driver.Action)} }

// hasLeft reports whether a consumer has read a queue, and moved to another. queue is a name as in the registry.
func (m *queueMoves) hasLeft(ctx context.Context, c *registered, queue string) bool {
	if _, asked := m.byInbox[c.inbox]; !asked {
		all, err := private.Of(c.inbox).Actions(ctx, math.MaxInt32)
		if err != nil && inbox.ClassOf(err) != driver.Config { // a service may lack the permission: the verdict stays Unknown
			m.err = fmt.Errorf("inbox %q: %w", c.name, err)
		}
		m.byInbox[c.inbox] = slices.DeleteFunc(all, func(a driver.Action) bool { return a.Action != audit.ActionQueue })
	}

	return slices.ContainsFunc(m.byInbox[c.inbox], func(a driver.Action) bool {
		return slices.Contains(names(c.Consumer), a.Consumer) && audit.ChangedFrom(a.Detail, queue)
	})
}

// formerReader returns the consumer that a letter names if it has left the letter's queue, or else nil.
func (m *queueMoves) formerReader(ctx context.Context, all []registered, l *Letter) *registered {
	for i := range all {
		c := &all[i]
		if slices.Contains(names(c.Consumer), l.Consumer) && m.hasLeft(ctx, c, l.registeredQueue()) {
			return c
		}
	}

	return nil
}

// markLeftQueues sets Status.MoveTo. It gives no advice for a queue that several consumers have left, or if an audit
// log cannot be read: the verdicts on the letters then say more.
func markLeftQueues(ctx context.Context, statuses []Status, all []registered) {
	moves := newQueueMoves()
	for i := range statuses {
		s := &statuses[i]
		if s.Consumer != "" {
			continue
		}

		var readers []*registered
		for n := range all {
			if moves.hasLeft(ctx, &all[n], s.Queue) {
				readers = append(readers, &all[n])
			}
		}
		if len(readers) != 1 || moves.err != nil {
			continue
		}

		host := wire.ParseQueueID(s.Queue).Host
		if s.Top != nil {
			host = s.Top.virtualHost
		}
		s.MoveTo = readers[0].queueFor(&Letter{VirtualHost: host})
	}
}

// Move names letters that have not followed their consumer to its new queue, see Judgement.MoveTo.
type Move struct {
	// From is their queue, and To is for Edit.Queue.
	From string `json:"from"`
	To   string `json:"to"`
	// Stayed is how many of them the redrive does not send because their verdict is Unknown.
	Stayed int64 `json:"stayed"`
}

// addMove counts a letter whose judgement has MoveTo.
func (p *Plan) addMove(from, to string, stays bool) {
	i := slices.IndexFunc(p.Moves, func(m Move) bool { return m.From == from && m.To == to })
	if i < 0 {
		i = len(p.Moves)
		p.Moves = append(p.Moves, Move{From: from, To: to})
	}
	if stays {
		p.Moves[i].Stayed++
	}
}

// leaveBehind changes the judgement on a letter whose consumer has left its queue. The letter may be resolved where it
// is. But perhaps nothing reads that queue any more, so only AcceptUnknown sends it there. A conflict or a split
// rests on a claim, so it shows before the move, and the letter stays.
func (j *Judgement) leaveBehind(l *Letter, c *registered, why string) {
	j.Inbox = ""
	if j.Verdict == Processed {
		return
	}

	j.MoveTo = c.queueFor(l)
	if j.Verdict == Conflict || j.Verdict == Split {
		j.Why += "; " + why
		return
	}

	j.Verdict = Unknown
	j.Compared = false
	j.Why = why
}

// queueFor returns the consumer's queue as Edit.Queue must name it for a letter.
func (c *registered) queueFor(l *Letter) string {
	queue := wire.ParseQueueID(c.Queue)
	switch l.VirtualHost {
	case queue.Host:
		return queue.Name
	case "":
		return c.Queue
	}

	return queue.Hosted()
}
