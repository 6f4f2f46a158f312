package ops

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/aside"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// OutboxAdmin handles the messages that the broker refused.
type OutboxAdmin interface {
	Aside(ctx context.Context, after int64, limit int) ([]aside.Message, error)
	Retry(ctx context.Context, n inbox.Note, ids ...int64) error
	Discard(ctx context.Context, n inbox.Note, ids ...int64) error
}

// Refused is an outbox message that the broker refused, with the start of its body.
type Refused struct {
	ID                           int64
	Topic, EventID, Reason, Body string
	RefusedAt                    time.Time
}

// OutboxPage is the state of an outbox, and some of its refused messages.
type OutboxPage struct {
	OutboxHealth

	Refused []Refused
	// Next is the id after which the next page begins, or 0.
	Next int64
}

// OutboxPage returns up to limit refused messages after an id, with up to bodyLimit bytes of each.
func (d Database) OutboxPage(ctx context.Context, after int64, limit, bodyLimit int) (OutboxPage, error) {
	p := OutboxPage{OutboxHealth: OutboxHealth{Database: d.Name}}
	box, ok := d.Outbox.(OutboxAdmin)
	if !ok {
		return p, errOutboxWrapped
	}

	var h Health
	if err := h.readOutbox(ctx, d); err != nil {
		return p, d.explain(err)
	}
	p.OutboxHealth = h.Outboxes[0]

	for {
		found, err := box.Aside(ctx, after, 1) // one at a time: the broker may have refused them for their size
		switch {
		case err != nil:
			return p, d.explain(err)
		case len(found) == 0:
			return p, nil
		case len(p.Refused) == limit:
			p.Next = after
			return p, nil
		}

		m, body := found[0], found[0].Message.Payload
		after = m.ID
		p.Refused = append(p.Refused, Refused{
			ID: m.ID, Topic: m.Topic, EventID: m.Message.Metadata.Get("event_id"), Reason: m.Reason,
			Body: string(body[:min(len(body), bodyLimit)]), RefusedAt: m.RefusedAt,
		})
	}
}
