package ops

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
)

// OutboxPage is the state of an outbox, and some of its refused messages.
type OutboxPage struct {
	OutboxHealth

	Refused []letter.Refused
	// Next is the id after which the next page begins, or 0.
	Next int64
}

// OutboxPage returns up to limit refused messages after an id.
func (d Database) OutboxPage(ctx context.Context, after int64, limit int) (OutboxPage, error) {
	p := OutboxPage{OutboxHealth: OutboxHealth{Database: d.Name}}
	box := d.Admin
	if box == nil {
		return p, errOutboxWrapped
	}

	var h Health
	if err := h.readOutbox(ctx, d); err != nil {
		return p, d.explain(err)
	}
	p.OutboxHealth = h.Outboxes[0]

	refused, err := box.Refused(ctx, after, limit+1)
	if err != nil {
		return p, d.explain(err)
	}
	if p.Refused = refused; len(refused) > limit {
		p.Refused, p.Next = refused[:limit], refused[limit-1].ID
	}

	return p, nil
}
