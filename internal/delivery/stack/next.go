package stack

import (
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var _ settle.Followed = (*delivery)(nil)

// NextClaim implements settle.Followed.
func (d *delivery) NextClaim(consumer string) (c inbox.Claim, key inbox.Reading, ok bool) {
	if d.stack == nil || d.in.Lookahead == nil {
		return c, key, false
	}
	waiting, ok := d.in.Lookahead.Waiting()
	if !ok {
		return c, key, false
	}

	in := inbound.From(waiting.Context)
	next := &delivery{config: d.config, msg: letter.FromPreview(waiting), in: in, handler: d.handler, stack: d.stack}

	return d.stack.settler.Predict(consumer, in, next)
}
