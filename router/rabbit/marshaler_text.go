package rabbit

import (
	"fmt"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// TextHeaders wraps a marshaler that reads only string headers, as watermill-amqp's marshalers do. A quorum queue adds
// an integer header to each redelivery. Without the wrapper, watermill-amqp nacks that message until RabbitMQ drops it.
//
//	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
//
// Unmarshal hides the broker's bookkeeping, such as x-delivery-count and x-death. If inner still fails, it gets the
// other headers as text, in the form of [DefaultMarshaler]. Marshal is unchanged. So the UUID and the metadata stay as
// inner makes them, and stored keys and fingerprints still match. If inner is nil, so is the result.
//
// Watermill's marshalers drop the AMQP message ID. If the message has no other ID, Unmarshal keeps it for the key rule in the
// metadata sekali_amqp_message_id, which Sekali hides from the handler.
func TextHeaders(inner Marshaler) Marshaler {
	if inner == nil {
		return nil
	}

	return textHeaders{inner}
}

// textHeaders is known to package watermillcheck by its name.
type textHeaders struct{ Marshaler }

// Unmarshal implements Marshaler.
func (t textHeaders) Unmarshal(d amqp.Delivery) (*message.Message, error) {
	msg, err := t.unmarshal(d)
	if err == nil {
		letter.NoteMessageID(msg, d.MessageId, d.CorrelationId)
	}

	return msg, err
}

// unmarshal offers the producer's types first, because the inner marshaler may read a key from a typed header.
func (t textHeaders) unmarshal(d amqp.Delivery) (*message.Message, error) {
	received := d.Headers
	d.Headers = withoutBookkeeping(received)
	msg, typedErr := t.Marshaler.Unmarshal(d)
	if typedErr == nil {
		return msg, nil
	}

	d.Headers = asText(withoutBookkeeping(received))
	msg, textErr := t.Marshaler.Unmarshal(d)
	if textErr == nil || textErr.Error() == typedErr.Error() {
		return msg, textErr
	}

	return nil, fmt.Errorf("%w; with its headers as text: %w", typedErr, textErr) // either can be the real cause
}

// withoutBookkeeping returns a copy of headers. All strings stay, because stored fingerprints may include them.
func withoutBookkeeping(headers amqp.Table) amqp.Table {
	kept := maps.Clone(headers)
	maps.DeleteFunc(kept, func(name string, value any) bool {
		_, isString := value.(string)
		return !isString && wire.Broker(name)
	})

	return kept
}

// asText leaves out nil, arrays and tables, which have no text form.
func asText(headers amqp.Table) amqp.Table {
	texts := make(amqp.Table, len(headers))
	for name, value := range neutral(headers) {
		if text, ok := letter.Text(value); ok {
			texts[name] = text
		}
	}

	return texts
}
