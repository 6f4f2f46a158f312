package shop

import (
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Processed are the orders that took effect at their first delivery: one for each form of key.
var Processed = []string{"plain", "message-id", "number", "long-key", "odd-key", "ce-binary", "ce-structured"}

// Past is before every recording, and before every run of the tests.
var Past = time.Date(2020, 2, 3, 4, 5, 6, 0, time.UTC)

// Order returns the message with this name. Most have their name as key.
func Order(name string) amqp.Publishing {
	p := amqp.Publishing{Headers: amqp.Table{}, Body: []byte(`{"order": "` + name + `"}`)}
	switch name {
	case "keyless", "keyless-sent":
	case "message-id":
		p.MessageId = name
	case "number":
		p.Headers["event_id"] = int64(1234567)
	case "long-key":
		p.Headers["event_id"] = strings.Repeat("long", 60)
	case "odd-key":
		p.Headers["event_id"] = "Kopi ☕ 'a\\b' %20\x00\xff "
	case "conflict":
		p.Headers["event_id"] = "plain"
	case "ce-binary", "ce-dead":
		p.MessageId = name
		p.Headers = amqp.Table{"ce-specversion": "1.0", "ce-source": "/shop", "ce-id": name, "ce-type": "order"}
	case "ce-structured":
		p.MessageId, p.ContentType = name, "application/cloudevents+json"
		p.Body = []byte(`{"specversion":"1.0","source":"/shop","id":"17","type":"order"}`)
	case "typed":
		p = amqp.Publishing{
			ContentType: "application/octet-stream", ContentEncoding: "identity", DeliveryMode: amqp.Persistent,
			Priority: 3, CorrelationId: "c-1", ReplyTo: "answers", MessageId: "m-1", Timestamp: Past, Type: "order",
			AppId: "till", Body: []byte("\x00\xff'\\\n☕"),
			Headers: amqp.Table{
				"event_id": name, "bool": true, "int8": int8(-8), "byte": byte(200), "int16": int16(-16),
				"int32": int32(-32), "int64": int64(1<<62 + 1), "float32": float32(0.1), "float64": 0.1, "nil": nil,
				"decimal": amqp.Decimal{Scale: 2, Value: -1999}, "bytes": []byte{0, 255}, "time": Past, "empty": "",
				"array": []any{"a", int32(1)}, "table": amqp.Table{"inner": amqp.Table{"text": "\xff☕"}},
			},
		}
	default:
		p.Headers["event_id"] = name
	}

	p.Headers["name"] = name
	return p
}

// Event returns the message with this name that the service writes to its outbox.
func Event(name string) *message.Message {
	msg := message.NewMessage("uuid-"+name, []byte(name+"\x00\xff'\\☕"))
	msg.Metadata = message.Metadata{"event_id": "event " + name, "name": name, "a&b=c": "100% ☕+\n"}
	return msg
}

// Claim returns the claim of an order for a consumer that reads no queue.
func Claim(consumer, name string) inbox.Claim {
	return inbox.Claim{Consumer: consumer, Key: name, Fingerprint: inbox.Fingerprint(Order(name).Body)}
}
