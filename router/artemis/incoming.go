package artemis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/router/internal/amqpraw"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// incoming returns a message as a handler sees it.
func incoming(m *amqpraw.Message) *message.Message {
	metadata := make(message.Metadata, len(m.ApplicationProperties)+6)
	for name, value := range m.ApplicationProperties {
		if value != nil && (!isInternal(name) || name == "_AMQ_DUPL_ID") { // the producer's ID can be a key
			metadata[name] = propertyText(value)
		}
	}
	addFields(m, metadata)

	id, ours := m.ApplicationProperties[jmsmeta.PropertyUUID].(string)
	if !ours {
		id, _ = m.ApplicationProperties["__HDR_MESSAGE_ID"].(string) // the ID that an OpenWire producer knows
		if id = cmp.Or(id, idText(m.Properties.MessageID)); id != "" {
			metadata[jmsmeta.ID] = id
		}
		addProducerFields(m, metadata)
	}
	if packed, ok := m.ApplicationProperties[propertyPacked].(string); ok {
		jmsmeta.Unpack(packed, metadata)
	}

	payload, isText, ok := payloadOf(m)
	if !ok {
		payload, metadata[jmsmeta.ContentType] = m.Encoded, encodedType
	} else if isText && metadata[jmsmeta.ContentType] == "" {
		metadata[jmsmeta.Text] = "true"
	}

	return &message.Message{UUID: id, Metadata: metadata, Payload: payload}
}

var internalPrefixes = []string{
	"_AMQ", "__AMQ", "__HDR_", "JMS_AMQP", "JMSXDeliveryCount", "NATIVE_MESSAGE_ID",
	jmsmeta.PropertyUUID, jmsmeta.PropertyPacked,
}

// isInternal reports whether a property belongs to the broker or to this transport.
func isInternal(name string) bool {
	return slices.ContainsFunc(internalPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// addFields adds the JMS headers that an event of Sekali can have, too.
func addFields(m *amqpraw.Message, metadata message.Metadata) {
	add := func(name string, value *string) {
		if value != nil {
			metadata[name] = *value
		}
	}

	p := m.Properties
	add(jmsmeta.Type, p.Subject)
	add(jmsmeta.ContentType, p.ContentType)
	add(jmsmeta.Group, p.GroupID)
	if p.CorrelationID != nil {
		metadata[wire.MetadataCorrelation] = idText(p.CorrelationID)
	}
	if p.ReplyTo != nil {
		kind, _ := m.Annotations[annotationReplyKind].(replyKind)
		metadata[jmsmeta.ReplyTo] = replyPrefixes[kind&replyTempTopic] + *p.ReplyTo
	}
}

// addProducerFields adds the other JMS headers of a foreign message, under the names that they have on ActiveMQ.
func addProducerFields(m *amqpraw.Message, metadata message.Metadata) {
	add := func(name, value string) {
		if _, taken := metadata[name]; !taken && value != "" {
			metadata[name] = value
		}
	}

	p := m.Properties
	if metadata[jmsmeta.ContentType] == "application/octet-stream" { // Qpid JMS gives it to every BytesMessage
		delete(metadata, jmsmeta.ContentType)
	}
	add(jmsmeta.ContentType, metadata["content-type"])
	add(jmsmeta.Type, metadata["type"])
	add("JMSXUserID", string(p.UserID))
	if p.ContentEncoding != nil {
		add("amqp-content-encoding", *p.ContentEncoding)
	}
	if p.GroupSequence != nil && *p.GroupSequence != 0 {
		add("JMSXGroupSeq", propertyText(int32(*p.GroupSequence))) //nolint:gosec // Java's -1 closes a group
	}
	if p.CreationTime != nil {
		add("timestamp", propertyText(*p.CreationTime))
	}
	if p.AbsoluteExpiryTime != nil && p.AbsoluteExpiryTime.UnixMilli() != 0 {
		add("expires", propertyText(*p.AbsoluteExpiryTime))
	}

	priority := strconv.Itoa(int(min(m.Header.Priority, 9)))
	if add("priority", priority); m.Header.Priority != defaultPriority {
		add(jmsmeta.Priority, priority)
	}
}

func propertyText(value any) string {
	switch value := value.(type) {
	case string:
		return value
	case []byte:
		return string(value)
	case time.Time:
		return strconv.FormatInt(value.UnixMilli(), 10)
	case float32:
		return javaFloat(float64(value), 32)
	case float64:
		return javaFloat(value, 64)
	}

	return fmt.Sprint(value)
}

// noteDeath tells the collector where and why the broker gave a message up. Artemis records only an expiry.
func noteDeath(m *amqpraw.Message, s source, metadata message.Metadata) {
	why := "it reached max-delivery-attempts, or a consumer or an operator rejected it"
	if m.ApplicationProperties["_AMQ_ACTUAL_EXPIRY"] != nil || m.Annotations["x-opt-ACTUAL-EXPIRY"] != nil {
		why = "it expired"
	}

	jmsmeta.DiedIn(s.diedIn, metadata)
	metadata[wire.HeaderLastError] = "Artemis moved it to " + s.queue + ": " + why
}
