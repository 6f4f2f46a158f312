package sekaliamqp

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// requeue implements hosted.Queue.Requeue. The copy goes only to this queue, and keeps its first route in our headers.
func (s *Subscriber) requeue(ctx context.Context, queue string, d *inbound.AMQP) error {
	if err := s.tryMarshaler(queue, d); err != nil {
		explained := fmt.Errorf("the Marshaler cannot read the message: %w; correct the Marshaler or the letter's body, and redrive", err)
		if mayPass(err) {
			return explained
		}
		return inbox.Permanent(letter.Unfit(explained))
	}

	msg := message.NewMessageWithContext(inbound.WithAMQP(ctx, d), d.MessageID(), d.Body)
	msg.Metadata = letter.Texts(d)
	_, exchange, routingKey := d.Origin()
	msg.Metadata[wire.HeaderQueue] = queue
	msg.Metadata[wire.HeaderExchange] = exchange
	msg.Metadata[wire.HeaderRoutingKey] = routingKey

	return s.conn.transport.ToQueues().PublishEach(ctx, queue, msg)[0]
}

// mayPass reports whether a marshaler's error is an outage, as of a key server, or asks for a retry.
func mayPass(err error) bool {
	_, asksForRetry := inbox.RetryDelay(err)
	_, ofNetwork := errors.AsType[net.Error](err)

	return asksForRetry || ofNetwork
}

func (s *Subscriber) tryMarshaler(queue string, d *inbound.AMQP) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = errortext.Panic("panic", v)
		}
	}()

	msg, err := marshaler{inner: s.config.Marshaler, queue: queue}.Unmarshal(clientDelivery(d))
	if err == nil && msg == nil {
		return errors.New("it returns neither a message nor an error")
	}

	return err
}

// clientDelivery returns d in the types of amqp091-go.
func clientDelivery(d *inbound.AMQP) client.Delivery {
	p := d.Properties
	_, exchange, routingKey := d.Origin()

	return client.Delivery{
		Exchange: exchange, RoutingKey: routingKey, Headers: clientTable(d.Headers), Body: d.Body,
		ContentType: p.ContentType, ContentEncoding: p.ContentEncoding, DeliveryMode: p.DeliveryMode, Priority: p.Priority,
		CorrelationId: p.CorrelationID, ReplyTo: p.ReplyTo, Expiration: p.Expiration, MessageId: p.MessageID,
		Timestamp: p.Timestamp, Type: p.Type, UserId: p.UserID, AppId: p.AppID,
	}
}

func clientTable(headers map[string]any) client.Table {
	table := make(client.Table, len(headers))
	for name, value := range headers {
		table[name] = clientValue(value)
	}

	return table
}

func clientValue(value any) any {
	switch v := value.(type) {
	case inbound.Decimal:
		return client.Decimal{Scale: v.Scale, Value: v.Value}
	case map[string]any:
		return clientTable(v)
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = clientValue(v[i])
		}
		return list
	default:
		return value
	}
}
