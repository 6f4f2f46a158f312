package outbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// refusedTopic implements outboxlink.Parts.RefusedTopic.
func (o *Outbox) refusedTopic(ctx context.Context) (string, error) {
	var topics []string
	err := o.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var topic string
			scan(&topic)
			topics = append(topics, topic)
		}, "SELECT DISTINCT topic FROM sekali_outbox_aside WHERE (parked_for = 0 OR parked_for IS NULL) AND reason <> ? AND "+
			o.owner.visible()+" LIMIT 2", outboxrow.WithheldReason)
	})
	if err != nil || len(topics) != 1 {
		return "", err
	}

	return decode(topics[0]), nil
}
