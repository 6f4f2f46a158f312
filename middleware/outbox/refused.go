package outbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// listRefused is Aside for a list, such as the console's. It holds one whole body at a time, because the broker may have
// refused the messages for their size. It has the messages that CountAside counts.
func (o *Outbox) listRefused(ctx context.Context, after int64, limit int) (all []letter.Refused, err error) {
	for len(all) < limit {
		found, err := o.Aside(ctx, after, 1)
		if err != nil || len(found) == 0 {
			return all, err
		}

		m, body := found[0], found[0].Message.Payload
		after = m.ID
		all = append(all, letter.Refused{
			ID: m.ID, Topic: m.Topic, EventID: m.Message.Metadata.Get(eventID), Reason: m.Reason,
			Body: string(body[:min(len(body), 8<<10)]), RefusedAt: m.RefusedAt,
		})
	}

	return all, nil
}
