// Package jmsmeta says how a JMS message looks to a handler, so that it looks the same on ActiveMQ and on Artemis.
package jmsmeta

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// These names are in queued messages and stored letters, so they must not change.
const (
	// PropertyUUID carries the UUID, because JMS gives each message an ID of its own.
	PropertyUUID = "_watermill_message_uuid"
	// PropertyPacked and a number hold the metadata that cannot be a property: one URL query, in parts.
	PropertyPacked = "sekali_packed_"
	// ID is the JMSMessageID of a message that Sekali did not send.
	ID = "JMSMessageID"
	// Text marks a TextMessage or MapMessage without a content type, so that its copies are text, too.
	Text = "sekali_jms_text"

	Group       = wire.JMSGroup
	Type        = "amqp-type"
	ContentType = "amqp-content-type"
	Priority    = "amqp-priority"
	ReplyTo     = "amqp-reply-to"
)

// IsText reports whether a message becomes a TextMessage. Over STOMP, an empty one would look like a message that did
// not arrive whole.
func IsText(msg *message.Message) bool {
	media, _, _ := strings.Cut(strings.ToLower(msg.Metadata[ContentType]), ";")
	media = strings.TrimSpace(media)
	declared := strings.HasPrefix(media, "text/") || strings.HasSuffix(media, "json") || strings.HasSuffix(media, "xml") ||
		msg.Metadata[Text] != ""

	return declared && len(msg.Payload) > 0 && utf8.Valid(msg.Payload) && bytes.IndexByte(msg.Payload, 0) < 0
}

// IsPriority reports whether a text is a JMSPriority.
func IsPriority(text string) bool { return len(text) == 1 && '0' <= text[0] && text[0] <= '9' }

// Quote returns a string literal for a selector.
func Quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// Unpack adds the metadata of PropertyPacked.
func Unpack(query string, into message.Metadata) {
	for pair := range strings.SplitSeq(query, "&") {
		name, value, ok := strings.Cut(pair, "=")
		name, nameErr := url.QueryUnescape(name)
		value, valueErr := url.QueryUnescape(value)
		if ok && nameErr == nil && valueErr == nil {
			into[name] = value
		}
	}
}

// DiedIn tells the collector in which queue the broker gave a message up.
func DiedIn(queue string, metadata message.Metadata) {
	if metadata[wire.HeaderQueue] != queue { // our headers describe another queue, and came with the producer's message
		maps.DeleteFunc(metadata, func(name, _ string) bool { return wire.Ours(name) })
	}
	metadata[wire.HeaderQueue] = queue
}

// JSON returns the payload for the values of a MapMessage. Names are sorted, and byte arrays are in base64.
func JSON(values any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(values)

	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), err
}
