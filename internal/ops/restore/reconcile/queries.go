package reconcile

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// QueueStatus describes a consumer's queue at one moment.
type QueueStatus struct {
	// Depth is nil if no broker has counted the queue.
	Depth *dlq.Depth
	// Stopped says why the consumer may not be taking messages. It is empty while the consumer runs.
	Stopped string
}

// Unattended reports whether the broker has counted no connected consumer, so that no message is unacknowledged.
func (q QueueStatus) Unattended() bool { return q.Depth != nil && q.Depth.Consumers == 0 }

// QueueStatus returns what the last Compare, ReadQueue or HasDrained has read. Before that, it returns the zero value.
func (c *Comparison) QueueStatus() QueueStatus {
	if c.state == nil {
		return QueueStatus{}
	}

	return QueueStatus{Depth: c.state.depth, Stopped: c.state.stopped}
}

// ReadQueue updates QueueStatus and Clock. It also moves the end of later walks to the producers' newest messages.
// A broker that does not answer is no error: the status then has no Depth.
func (c *Comparison) ReadQueue(ctx context.Context) (err error) {
	c.state, err = c.readQueue(ctx)
	return err
}

// WhyStopped returns the present value of QueueStatus.Stopped, without asking the broker. It also updates the pause in
// Registration, if the registry can be read.
func (c *Comparison) WhyStopped(ctx context.Context) (string, error) {
	if row, ok, err := c.Site.Inbox.Consumer(ctx, c.Consumer); ok && err == nil {
		c.Registration.PausedSince = row.PausedSince
	}

	now := &queueState{Comparison: c}
	_, err := now.readState(ctx)

	return now.stopped, err
}

// HasDrained reports whether the consumer has taken all messages that were in its queue at the time since. That is so if
// the queue is empty, or if the consumer has handled a message that was sent later. A queue that no broker counts is
// taken for empty once the consumer has made no claim for the duration quiet.
func (c *Comparison) HasDrained(ctx context.Context, since time.Time, quiet time.Duration) (bool, error) {
	if err := c.ReadQueue(ctx); err != nil {
		return false, err
	}

	var drained bool
	switch q := c.QueueStatus(); {
	case q.Stopped != "" && !q.Unattended(): // it may have prefetched messages
		return false, nil
	case q.Depth != nil:
		drained = q.Depth.Waiting == 0
	default:
		stats, err := c.Site.Inbox.Stats(ctx, c.Consumer)
		if err != nil {
			return false, err
		}
		drained = stats.Newest.Before(c.now.Add(-quiet))
	}
	if drained {
		return true, nil
	}

	localSince := c.Clock().Add(-time.Since(since))
	isNew := func(m *Kept) bool { return m.claimed.After(localSince) && m.FirstTime().After(localSince) }

	recent := *c
	recent.Selection.Since = localSince
	err := recent.walk(ctx, recent.start(), recent.needsBodies(), func(page []*Kept) error {
		drained = drained || slices.ContainsFunc(page, isNew)
		return nil
	})

	return drained, err
}

// Walk visits the kept messages of the selected period in the order of sending, with their bodies and present states.
// Call it after Compare or ReadQueue.
func (c *Comparison) Walk(ctx context.Context, visit func(page []*Kept) error) error {
	return c.walk(ctx, c.start(), true, visit)
}

// WalkRest is Walk from the first message that Compare could not account for. If there was none, it visits nothing.
func (c *Comparison) WalkRest(ctx context.Context, visit func(page []*Kept) error) error {
	if c.rest == nil {
		return nil
	}

	return c.walk(ctx, c.rest, true, visit)
}

// WalkHistory widens the selected period to all kept messages, and visits them. They have bodies only if the consumer's
// rules read those.
func (c *Comparison) WalkHistory(ctx context.Context, visit func(page []*Kept) error) error {
	if err := c.readClocks(ctx); err != nil {
		return err
	}
	c.Selection.Since = time.Unix(1, 0) // the zero time would mean the default period

	return c.walk(ctx, c.start(), c.needsBodies(), visit)
}

// CountRest counts the messages of WalkRest that are pending, or are held although their turn has come. retrying of these
// wait for a retry. It drops the finished messages from the front of the rest, so the next call reads fewer. A held
// message is never dropped, because its turn may still come.
func (c *Comparison) CountRest(ctx context.Context, pending func(*Kept) bool) (n, retrying int64, err error) {
	if c.rest == nil {
		return 0, 0, nil
	}

	sawHeld := false
	err = c.walk(ctx, c.rest.clone(), c.needsBodies(), func(page []*Kept) error {
		for _, m := range page {
			sawHeld = sawHeld || m.State == Held

			switch {
			case m.State == Held && m.inTurn, pending(m):
				n++
				if m.State == Retrying {
					retrying++
				}
			case n == 0 && !sawHeld:
				c.rest[m.from] = m.ID
			}
		}
		return nil
	})

	return n, retrying, err
}

// MarkMissing sets the state of a message from a walk to Missing if, by the findings of Compare, no queue has it.
func (c *Comparison) MarkMissing(m *Kept) { c.state.classify(m, false) }

// Refresh looks up the present states of at most PageRows messages.
func (c *Comparison) Refresh(ctx context.Context, page []*Kept) error {
	look := &lookup{Comparison: c}
	return look.resolve(ctx, page)
}

// RefreshClaims looks up only claims and failures. Unlike Refresh, it also does so for a message that is a dead letter.
func (c *Comparison) RefreshClaims(ctx context.Context, page []*Kept) error {
	look := &lookup{Comparison: c}
	return errors.Join(look.claims(ctx, page), look.receipts(ctx, page))
}

// StatesOf returns copies of the rows that the consumer may receive, with their states and without a Producer.
func (c *Comparison) StatesOf(ctx context.Context, rows []recovery.Sent) ([]*Kept, error) {
	var own []*Kept
	for _, m := range rows {
		// A consumer that cannot be compared may have a selector that is not understood.
		selected := c.NotCompared != nil || c.selects(m.Message.Metadata)
		if selected && c.MayRead(m.Topic) && c.gets(m) && c.reaches(m.Broker) {
			m.Message = m.Message.Copy()
			own = append(own, &Kept{Sent: m, LocalAt: m.At})
		}
	}
	if err := c.Refresh(ctx, own); err != nil {
		return nil, c.Site.Unreachable(system.PartDatabase, err)
	}

	return own, nil
}

// View returns a kept message as the consumer's rules for keys and ordering see it.
func (c *Comparison) View(m *Kept) inbox.Message { return c.view(m) }

// ViewUnsent is View for a message that is still in an outbox.
func ViewUnsent(msg *message.Message) inbox.Message {
	return sentView{Kept: &Kept{Sent: recovery.Sent{Message: msg}}}
}
