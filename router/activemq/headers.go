package activemq

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

// maxProperties stays below the 1,000 headers at which ActiveMQ closes the connection.
const maxProperties = 800

// fields maps metadata to the headers of STOMP that have its meaning. The names are the same on all brokers.
var fields = map[string]string{
	"amqp-type": "type", jmsmeta.ContentType: "content-type", "amqp-correlation-id": "correlation-id",
	jmsmeta.ReplyTo: "reply-to",
}

// ofDelivery are headers that describe one delivery, and are no metadata.
var ofDelivery = []string{"ack", "subscription", "message-id", "content-length", "transformation", "amq-msg-type", jmsmeta.PropertyUUID}

// ofBroker are the other headers that ActiveMQ reads or writes. A producer's property with such a name replaces them.
var ofBroker = []string{
	"destination", "original-destination", "timestamp", "expires", "priority", "persistent", "redelivered", "browser",
	"type", "content-type", "correlation-id", "reply-to", "receipt", "transaction",
}

// incoming returns the message of a frame, without its payload.
func incoming(h stomp.Header, s source) *message.Message {
	uuid, ours := h[jmsmeta.PropertyUUID]
	msg := &message.Message{UUID: cmp.Or(uuid, h["message-id"]), Metadata: make(message.Metadata, len(h))}
	for name, value := range h {
		switch {
		case slices.Contains(ofDelivery, name), strings.HasPrefix(name, jmsmeta.PropertyPacked):
		case !ours && value == "null": // that is how the broker writes a null property, which JMS takes for absent
		case !slices.Contains(ofBroker, name), !ours && !isOfDelivery(name, value):
			msg.Metadata[name] = value
		}
	}

	for name, header := range fields {
		if value, ok := h[header]; ok && (ours || value != "null") {
			msg.Metadata[name] = value
		}
	}
	if !ours {
		msg.Metadata[jmsmeta.ID] = h["message-id"]
		if priority := h["priority"]; priority != "4" && jmsmeta.IsPriority(priority) {
			msg.Metadata[jmsmeta.Priority] = priority
		}
	}

	if h[jmsmeta.PropertyPacked+"0"] != "" {
		unpack(h, msg.Metadata)
	}
	if s.ofBroker() {
		noteDeath(h, msg.Metadata)
	}

	return msg
}

// isOfDelivery reports whether a header has a value that the broker gives it, and that says nothing about the content.
func isOfDelivery(name, value string) bool {
	switch name {
	case "destination", "original-destination":
		return address.MatchString(value)
	case "persistent", "redelivered":
		return value == "true"
	}

	return name == "expires" && value == "0"
}

// noteDeath tells the collector where and why the broker gave a message up.
func noteDeath(h stomp.Header, metadata message.Metadata) {
	const failure = "dlqDeliveryFailureCause"

	queue, moved := strings.CutPrefix(h["original-destination"], "/queue/")
	if !moved {
		return
	}

	jmsmeta.DiedIn(queue, metadata)
	if cause := metadata[failure]; cause != "" {
		metadata[wire.HeaderLastError] = "ActiveMQ gave it up: " + strings.TrimPrefix(cause, "java.lang.Throwable: ")
		delete(metadata, failure)
	}
}

func unpack(h stomp.Header, into message.Metadata) {
	var packed strings.Builder
	for i := 0; h[jmsmeta.PropertyPacked+strconv.Itoa(i)] != ""; i++ {
		packed.WriteString(h[jmsmeta.PropertyPacked+strconv.Itoa(i)])
	}

	jmsmeta.Unpack(packed.String(), into)
}

// outgoing returns the headers of a message. A copy must not expire or be scheduled again.
func outgoing(msg *message.Message, isCopy bool) (stomp.Header, error) {
	if !stomp.Carries(jmsmeta.PropertyUUID, msg.UUID) {
		return nil, fmt.Errorf("its UUID %.40q is too long, or is no text", msg.UUID)
	}

	h, packed := stomp.Header{"persistent": "true", jmsmeta.PropertyUUID: msg.UUID}, url.Values{}
	for name, value := range msg.Metadata {
		header := name
		if field, ok := fields[name]; ok && (name != jmsmeta.ReplyTo || isAddress(value)) {
			header = field
		}

		if len(h) < maxProperties && stomp.Carries(header, value) && (header != name || isProperty(name, isCopy)) {
			h[header] = value
		} else {
			packed.Set(name, value)
		}
	}

	if group := msg.Metadata[jmsmeta.Group]; group != "" && stomp.Carries(jmsmeta.Group, group) {
		h[jmsmeta.Group] = group // packed, too: STOMP does not show it
	}
	if priority := msg.Metadata[jmsmeta.Priority]; jmsmeta.IsPriority(priority) {
		h["priority"] = priority
	}
	if millis, err := strconv.ParseUint(msg.Metadata[wire.HeaderSendExpiration], 10, 48); err == nil && !isCopy {
		h["expires"] = strconv.FormatInt(time.Now().UnixMilli()+int64(millis), 10)
	}

	const part = stomp.MaxLine - 100
	for i, rest := 0, packed.Encode(); rest != ""; i++ {
		n := min(part, len(rest))
		h[jmsmeta.PropertyPacked+strconv.Itoa(i)], rest = rest[:n], rest[n:]
	}

	size := 0
	for name, value := range h {
		size += len(name) + 2*len(value) // with escapes
	}
	if size > stomp.MaxHeaders-stomp.MaxLine {
		return nil, fmt.Errorf("its headers have more than %d bytes: move data into the body", (stomp.MaxHeaders-stomp.MaxLine)/2)
	}

	return h, nil
}

// isProperty reports whether ActiveMQ keeps a header of this name as it is, and does not act on it.
func isProperty(name string, isCopy bool) bool {
	return !slices.Contains(ofDelivery, name) && !slices.Contains(ofBroker, name) && !strings.HasPrefix(name, "JMS") &&
		!strings.HasPrefix(name, jmsmeta.PropertyPacked) && (!isCopy || !strings.HasPrefix(name, "AMQ_SCHEDULE"))
}
