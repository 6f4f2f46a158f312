package outbox

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var _ middleware.Delayer = (*Outbox)(nil)

const retryName = outboxrow.RetryName

// Delay makes the outbox a middleware.Delayer, for brokers that cannot delay messages, such as Kafka
// and Redis Streams. A message whose handler failed becomes a row, and the relay sends it again after d.
//
// It goes to the topic that middleware.Config names in Queue, or to the one that it came from. If other
// services read that topic, too, name one in Queue that only this consumer reads.
func (o *Outbox) Delay(ctx context.Context, msg *message.Message, d time.Duration) (time.Duration, error) {
	topic := msg.Metadata.Get(wire.HeaderQueue)
	if topic == "" {
		return 0, errors.New("delay a message: it does not say which queue it came from: set Queue in middleware.Config")
	}

	msg = msg.Copy()
	copyid.Restore(msg) // operators see the row, and an older relay may send it
	metadata := make(url.Values, len(msg.Metadata))
	for name, value := range msg.Metadata {
		if name != eventID && name != wire.HeaderSendExpiration {
			metadata.Set(name, value)
		}
	}
	if key := letter.ResendOf(ctx).Key; key != "" {
		metadata.Set(outboxrow.RetryKey, inbox.StoredKey(key))
	}
	r := newRow(topic, msg.Metadata.Get(eventID), msg, metadata)
	names, places := o.owner.inserted()
	err := o.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO sekali_outbox_later (send_at, name, "+names+") VALUES (?, ?, "+places+")", append([]any{d, retryName}, r.values()...)...)
		return nil
	})
	if err != nil {
		err = fmt.Errorf("delay a message by %s: %w", d, err)
		if !sqldb.Refuses(ctx, o.db, err, r.values()) || o.away(ctx) {
			err = fmt.Errorf("%w: %w", errAway, err)
		}
		return 0, err
	}
	return d, nil
}

// checkRetry refuses to send the retry of a Broker's queue to a topic of that name, which no one reads.
func (r *relay) checkRetry(ctx context.Context, topic string, msg *message.Message) error {
	if msg.Metadata[copyid.Header] == "" || msg.Metadata[wire.HeaderRoutingKey] == topic || port.SendsRetries(ctx, r.target) {
		return nil
	}

	return fmt.Errorf("this relay knows only topics, and %q is a queue: let package router or service run the relay, "+
		"then retry the message", topic)
}

// errAway keeps a message that failed with its consumer until the database is back. Otherwise it would become a
// dead letter after a few tries.
var errAway = broker.NotSent.Errorf("the database of the outbox accepts no write")

// away reports whether the database refuses not only this message, but every write.
func (o *Outbox) away(ctx context.Context) bool {
	return o.prober(laterTable.Name).Probe(ctx) != nil
}
