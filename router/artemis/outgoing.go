package artemis

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

const (
	propertyPacked      = jmsmeta.PropertyPacked + "0"
	annotationReplyKind = "x-opt-jms-reply-to"
	defaultPriority     = 4
	// maxHeaders keeps the headers within one record of the broker's journal, also in the UTF-16 of a Core message.
	maxHeaders = 96 << 10
)

// outgoing returns an event as Java reads it. Metadata on which the broker would act is packed: with a known
// _AMQ_DUPL_ID, for example, Artemis would confirm the event and drop it.
func (b *transport) outgoing(msg *message.Message) (*amqp.Message, error) {
	m := &amqp.Message{
		Header:                &amqp.MessageHeader{Durable: true, Priority: defaultPriority},
		Properties:            &amqp.MessageProperties{MessageID: messageID(msg.UUID), CreationTime: new(time.Now())},
		ApplicationProperties: map[string]any{jmsmeta.PropertyUUID: msg.UUID},
	}

	packed, size := url.Values{}, len(msg.UUID)
	for name, value := range msg.Metadata {
		if utf8.ValidString(name) && utf8.ValidString(value) && setHeader(m, name, value) {
			size += len(name) + len(value) + 10
		} else {
			packed.Set(name, value)
		}
	}
	if query := packed.Encode(); query != "" {
		m.ApplicationProperties[propertyPacked], size = query, size+len(query)
	}
	group := cmp.Or(msg.Metadata[jmsmeta.Group], msg.Metadata[wire.HeaderSendKey], msg.Metadata[wire.HeaderGroup])
	if group != "" && b.groups {
		m.Properties.GroupID, size = new(strings.ToValidUTF8(group, "?")), size+len(group)
	}

	switch limit := b.config.MaxMessageSize; {
	case !utf8.ValidString(msg.UUID):
		return nil, broker.Refused.Errorf("its UUID %.40q is no text", msg.UUID)
	case size > maxHeaders:
		return nil, broker.Refused.Errorf("its headers have more than %d bytes: move data into the body", maxHeaders)
	case len(msg.Payload) > limit:
		return nil, broker.Refused.Errorf("the body has %d bytes, and MaxMessageSize is %d: send less, or raise it",
			len(msg.Payload), limit)
	case jmsmeta.IsText(msg):
		m.Value = string(msg.Payload)
	default:
		m.Data = [][]byte{msg.Payload}
	}

	return m, nil
}

// setHeader makes metadata a JMS header or property. It reports whether the metadata arrives unchanged that way.
func setHeader(m *amqp.Message, name, value string) bool {
	switch p := m.Properties; name {
	case wire.HeaderSendKey: // arrives as the group
		return true
	case jmsmeta.Type:
		p.Subject = &value
		return true
	case jmsmeta.ContentType:
		if utf8.RuneCountInString(value) == len(value) { // the field takes only ASCII
			p.ContentType = &value
			return true
		}
	case wire.MetadataCorrelation:
		p.CorrelationID = idValue(value)
		return idText(p.CorrelationID) == value
	case jmsmeta.ReplyTo:
		if kind := replyKindOf(value); kind >= 0 {
			p.ReplyTo, m.Annotations = new(value[len(replyPrefixes[kind]):]), amqp.Annotations{annotationReplyKind: kind}
			return true
		}
	case jmsmeta.Priority:
		if jmsmeta.IsPriority(value) {
			m.Header.Priority = value[0] - '0'
		}
	case wire.HeaderSendExpiration:
		if millis, err := strconv.ParseInt(value, 10, 48); err == nil && millis >= 0 {
			p.AbsoluteExpiryTime = new(time.UnixMilli(p.CreationTime.UnixMilli() + millis))
		}
	}

	if name == "" || isInternal(name) || strings.HasPrefix(name, "JMS") {
		return false
	}
	m.ApplicationProperties[name] = value

	return true
}
