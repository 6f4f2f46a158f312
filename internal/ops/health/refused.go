package health

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// OutboxPage is the state of an outbox, and some of its refused messages.
type OutboxPage struct {
	OutboxHealth

	Refused []letter.Refused
	// Next is the id after which the next page begins, or 0.
	Next int64
}

// ReadOutboxPage returns up to limit refused messages after an id.
func ReadOutboxPage(ctx context.Context, d system.Database, after int64, limit int) (OutboxPage, error) {
	p := OutboxPage{OutboxHealth: OutboxHealth{Database: d.Name}}

	var h Health
	if err := h.readOutbox(ctx, d); err != nil {
		return p, d.Explained(err)
	}
	p.OutboxHealth = h.Outboxes[0]

	refused, err := outboxlink.Of(d.Outbox).Refused(ctx, after, limit+1)
	if err != nil {
		return p, d.Explained(err)
	}
	if p.Refused = refused; len(refused) > limit {
		p.Refused, p.Next = refused[:limit], refused[limit-1].ID
	}

	return p, nil
}
