package outbox

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Declare says that the present values of these headers are your own choice. Without that, the outbox takes an
// event_id, an expiration or a delay that equals the incoming message's for a copy, and replaces or ignores it.
// Package service declares what a Topic sets.
//
// A declared event_id is still replaced when it is passed on to a topic that it came through, whose consumer would skip
// it. If a message with another ID was in between, it stays, and is a duplicate.
//
// Declare adds metadata that Sekali neither stores nor sends.
//
// If two topics reach one queue, their equal declared IDs are a conflict, even with equal bodies. That needs claims
// with the column content_print.
func Declare(msg *message.Message, headers ...string) {
	for _, name := range headers {
		letter.Declare(msg.Metadata, name)
	}
}

// maxTopics limits identity.TopicsHeader.
const maxTopics = 16

// passedTopics returns the topics that id came through, up to the incoming message of source. It returns nil if they
// are not known, because an older release has replaced the ID on the way, and if the header has no room for them and
// the next topic. The caller then assumes a cycle.
func passedTopics(source context.Context, id, next string) []string {
	topics := identity.ParseTopics(id, letter.Incoming(source, identity.TopicsHeader))
	subscribed := message.SubscribeTopicFromCtx(source)

	names := []string{subscribed}
	if topics == nil {
		if id == letter.Incoming(source, wire.HeaderInherited) {
			return nil
		}

		// The producer did not name the topic. Each of these can be its name.
		if d, ok := broker.DeliveryOf(source); ok {
			names = append(names, d.Route)
		}
		if claim, _ := inbox.Current(source); subscribed == "" {
			names = append(names, claim.Consumer)
		}
	}

	for _, name := range names {
		if name != "" && !slices.Contains(topics, name) {
			topics = append(topics, name)
		}
	}
	header := identity.FormatTopics(id, append([]string{next}, topics...))
	if len(topics) >= maxTopics || len(header) > wire.MaxChainHeader {
		return nil
	}
	return topics
}

// warnOfRound logs once if an ID goes to a consumer that has claimed it earlier in the same chain of causes. The names
// of consumers only suggest their topics, and the duplicate may be meant, so the ID stays.
func (p publication) warnOfRound(cause context.Context, id string) {
	for _, c := range wire.LineageOf(func(name string) string { return letter.Incoming(cause, name) }) {
		if wire.SameKey(c.Key, inbox.StoredKey(id)) && isNamedAfter(c.Consumer, p.topic, serviceSeparator(cause)) {
			p.warn(cause, eventID, "outbox: an event_id returns to a consumer that has handled it, so the message is a "+
				"duplicate there: if it is a new round, give it its own ID")
		}
	}
}

// serviceSeparator returns what stands between topic and service in the name of the current consumer, or "".
func serviceSeparator(cause context.Context) string {
	claim, _ := inbox.Current(cause)
	for _, separator := range []string{".", "_"} {
		if strings.HasPrefix(path.Base(claim.Consumer), message.SubscribeTopicFromCtx(cause)+separator) {
			return separator
		}
	}
	return ""
}

// isNamedAfter reports whether a consumer has a default name for reading a topic.
func isNamedAfter(consumer, topic, separator string) bool {
	queue, _, onExchange := strings.Cut(path.Base(consumer), "@")
	if separator != "" && !onExchange {
		service, ok := strings.CutPrefix(queue, topic+separator)
		return ok && !strings.Contains(service, separator)
	}

	topic = traits.BareTopic(topic)
	return queue == topic || strings.HasSuffix(queue, "."+topic)
}

// warnOfGuess logs once for each consumer and header that a value was taken for a copy, although the message lacks
// other headers of the incoming one.
func (p publication) warnOfGuess(cause context.Context, msg *message.Message, header string) {
	copied := letter.HasIncoming(cause)
	check := func(name string) {
		_, has := msg.Metadata[name]
		copied = copied && (has || wire.Ours(name) || wire.Broker(name) || wire.IsProperty(name))
	}

	if metadata := inbound.From(cause).Metadata; metadata != nil {
		for name := range metadata {
			check(name)
		}
	} else if d, ok := broker.DeliveryOf(cause); ok {
		for name := range d.Headers {
			check(name)
		}
	}

	if !copied {
		p.warn(cause, header, "outbox: a header equals that of the incoming message, so it is taken for a copy and does "+
			"not apply: if you chose the value, pass the header to outbox.Declare")
	}
}

func (p publication) warn(cause context.Context, header, text string) {
	claim, _ := inbox.Current(cause)
	p.outbox.warnOnce(cause, claim.Consumer+" "+header, text, "consumer", claim.Consumer, "topic", p.topic, "header", header)
}
