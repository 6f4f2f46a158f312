package settle

import (
	"cmp"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// label gives a claim the lane and the type of its message. An idempotency key is often a UUID, so these are what tells
// an operator the order and the event.
func (s *Settler) label(c *inbox.Claim, in *inbound.Delivery, m Message) {
	var metadata message.Metadata
	if source, ok := m.(inbound.Source); ok {
		metadata = source.Received().Metadata
	}
	arrived := in.Arrived()

	if arrived.Lane != "" {
		lane := queued.Row{Message: &message.Message{Metadata: metadata}, Lane: arrived.Lane}.LiveLane()
		if lane != wire.WholeQueue {
			c.Lane = wire.StoredLabel(lane)
		}
	}

	route := cmp.Or(metadata[wire.MetadataRoutingKey], arrived.Route)
	c.Type = wire.StoredLabel(identity.TypeLabel(route, arrived.Queue, s.declaredType(m, c.Lane != "")))
}

// declaredType returns the type that a message has beside its route. The consumer's rule for types may parse the body, so
// it is applied only if the claim will store the result.
func (s *Settler) declaredType(m Message, isStored bool) string {
	rule := letter.TypeRuleOf(s.config.Key)
	switch {
	case rule == nil:
		return identity.TypeOf(m)
	case !isStored, strings.Contains(rule.String(), wire.MetadataRoutingKey):
		return ""
	}

	found, _ := inbox.ReadKey(rule, m) // the choice of the handler reports the error
	return found.Key
}
