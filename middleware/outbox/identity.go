package outbox

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// publication is one call of Publish or PublishAt. It holds the lock of scope.Published.
type publication struct {
	*Tx

	topic string
}

// row makes the row of a message. The message is not changed: the handler may run again with it.
func (p publication) row(msg *message.Message, later *timer) (*row, error) {
	if p.asIs {
		return rowAsIs(p.topic, msg), nil
	}

	given := p.givenID(msg)
	byUUID := given == "" && p.given != nil
	if byUUID {
		given = msg.UUID // a producer may choose it, so that it is the same when the producer runs again
	}

	cause := p.cause(msg, given)
	claim, _ := inbox.Current(cause)
	id := p.identify(cause, msg, given)
	if id.given != "" && id.given == msg.Metadata[wire.MetadataDefaultID] && (p.derives(claim) || p.tx.Batch && p.outbox.config.KeepSent > 0) {
		id, byUUID = chosenID{placeholder: id.given}, false
	}
	event, err := p.eventID(cause, id, byUUID, msg)
	if err != nil {
		return nil, err
	}

	hooked := p.hooked(msg)
	metadata := outgoingMetadata(cause, claim, p.topic, hooked)
	if id.replaced {
		metadata.Set(wire.HeaderInherited, cmp.Or(letter.Incoming(cause, wire.HeaderInherited), id.given))
	}
	if id.topics != nil {
		metadata.Set(identity.TopicsHeader, identity.FormatTopics(id.given, id.topics))
	}
	if err := p.keepExpiration(cause, hooked, metadata); err != nil {
		return nil, err
	}

	delay, err := p.delayOf(cause, hooked)
	if err != nil {
		return nil, err
	}
	counter, err := p.counter(cause, hooked.Metadata, metadata, event, later != nil || delay != nil)
	if err != nil {
		return nil, err
	}
	if later = cmp.Or(later, delay); p.outbox.config.KeepSent > 0 {
		first := p.firstTime(cause, later)
		metadata.Set(wire.HeaderFirstTime, wire.FormatFirstTime(first))
		if restore, _ := p.outbox.link.Known(); restore.Repeats(first) || followsRepeats(cause, restore, msg) {
			metadata.Set(wire.HeaderRepeated, "1")
		}
		outboxrow.SetKeep(metadata, p.outbox.config.KeepSent)
	}

	r := newRow(p.topic, event, hooked, metadata)
	switch {
	case event == id.given:
		r.content = contentOf(msg)
	case p.derives(claim):
		r.derived, r.content, r.payload = true, unlikeAny(), withID(r.payload, id.placeholder, event)
	}
	r.timer, r.counter, r.cause = later, counter, claim
	return r, nil
}

// chosenID is what becomes of the event_id that a message has.
type chosenID struct {
	given       string
	replaced    bool
	topics      []string // of identity.TopicsHeader
	placeholder string   // in place of given, see wire.MetadataDefaultID
}

// identify keeps an ID that the incoming message does not have, or that the sender declared for a new topic.
func (p publication) identify(cause context.Context, msg *message.Message, given string) chosenID {
	declared := letter.Declared(cause, msg.Metadata, eventID)
	id := chosenID{given: cmp.Or(declared, given)}

	source := p.source(cause, id.given)
	if source == nil {
		if declared != "" {
			id.topics = []string{p.topic}
			p.warnOfRound(cause, declared)
		}
		return id
	}

	passed := passedTopics(source, id.given, p.topic)
	returns := passed == nil || slices.Contains(passed, p.topic)
	id.replaced = declared == "" || returns
	if id.topics = passed; !returns {
		id.topics = slices.Insert(passed, 0, p.topic)
	}

	switch {
	case declared == "":
		p.warnOfGuess(cause, msg, eventID)
	case returns:
		p.warn(cause, eventID, "outbox: an event_id returns to a topic that it came through, or may have, so it is "+
			"replaced and cannot be deduplicated: give each round its own ID")
	}
	return id
}

// givenID returns the event_id of msg. Another letter case counts only in a forwarded header: the sender's own
// EVENT_ID may be a business field that several events share.
func (p publication) givenID(msg *message.Message) string {
	if id := msg.Metadata.Get(eventID); id != "" {
		return id
	}

	for name, id := range msg.Metadata {
		if strings.EqualFold(name, eventID) && p.source(p.cause(msg, id), id) != nil {
			return id
		}
	}
	return ""
}

// cause returns the context of the incoming message that msg came of, as far as that is known.
func (p publication) cause(msg *message.Message, given string) context.Context {
	own := msg.Context()
	claim, inside := inbox.Current(own)
	if inside && letter.HasIncoming(own) {
		return own
	}
	if original := p.incoming(given); original != nil {
		return original
	}

	if handled := p.tx.Messages(); len(handled) > 0 {
		latest := handled[len(handled)-1]
		if keyOf(p.tx.Owner) == keyOf(latest) { // a batch has no key
			return latest
		}
	}

	switch {
	case claim.Key != "":
		return own
	case p.tx.Caller != nil && keyOf(p.tx.Owner) == "" && keyOf(p.tx.Caller) != "":
		return p.tx.Caller
	case p.given != nil && p.tx.Owner != nil:
		return p.tx.Owner
	}
	return p.ctx
}

func keyOf(ctx context.Context) string {
	claim, _ := inbox.Current(ctx)
	return claim.Key
}

// incoming returns the context of the handled message that has or carries an id, or nil.
func (p publication) incoming(id string) context.Context {
	if id == "" {
		return nil
	}

	published := &p.tx.Published
	if len(published.Incoming) == 0 {
		published.Incoming = make(map[string]context.Context)
		for _, ctx := range p.tx.Messages() {
			published.Incoming[letter.IncomingAnyCase(ctx, eventID)] = ctx //nolint:fatcontext // stored, not nested
			published.Incoming[letter.Incoming(ctx, wire.HeaderInherited)] = ctx
		}
	}
	return published.Incoming[id]
}

// source returns the context of the incoming message that has this id, or whose predecessor had it. It is nil if there
// is none.
func (p publication) source(cause context.Context, id string) context.Context {
	switch {
	case id == "":
		return nil
	case id == letter.IncomingAnyCase(cause, eventID), id == letter.Incoming(cause, wire.HeaderInherited):
		return cause
	case letter.HasIncoming(cause) || len(p.tx.Messages()) > 0:
		return p.incoming(id)
	}

	// Inbox.Do alone sees no message, so the key stands for its id.
	if tx := txn.From(p.ctx); tx != nil && tx.Owner.Holds(inbox.StoredKey(id)) {
		return p.ctx
	}
	return nil
}

// eventID returns the id that a message is sent with.
func (p publication) eventID(cause context.Context, id chosenID, byUUID bool, msg *message.Message) (string, error) {
	claim, _ := inbox.Current(cause)
	kept := id.given != "" && !id.replaced
	if kept && !byUUID {
		return id.given, nil
	}

	switch err := p.checkDerivable(cause, claim, kept); {
	case err != nil:
		return "", err
	case kept:
		return id.given, nil
	case p.derives(claim):
		return p.derivedID(claim, msg), nil
	case id.replaced && p.tx.Observing && claim.Key != "":
		return p.observedID(claim), nil
	}

	fresh, err := uuid.NewV7() // in the order of time, which keeps the next inbox fast
	return fresh.String(), err
}

// observedID returns the same id for each copy of an incoming message, because mode Observe handles all of them.
func (p publication) observedID(c inbox.Claim) string {
	published := &p.tx.Published
	if published.Derived == nil {
		published.Derived = make(map[string]int)
	}
	published.Derived[p.topic]++

	if p.tx.Original != nil {
		c.Fingerprint = p.tx.Original // a copy can have other bytes
	}
	name := fmt.Appendf(nil, "%x %x %x %x %x %d",
		p.outbox.name, c.Consumer, c.Key, c.Fingerprint, p.topic, published.Derived[p.topic])
	return uuid.NewSHA1(uuid.Nil, name).String()
}

// hooked returns the message as Hooks.Write leaves it.
func (p publication) hooked(msg *message.Message) *message.Message {
	hook := p.outbox.config.Hooks.Write
	if hook == nil {
		return msg
	}

	ctx := p.ctx
	if _, inside := inbox.Current(msg.Context()); inside || p.given != nil {
		ctx = msg.Context()
	}

	msg = msg.Copy()
	msg.SetContext(ctx)
	hook(p.topic, msg)
	return msg
}

// outgoingMetadata returns the metadata of msg with its cause, and without what a copy has of its original's history.
func outgoingMetadata(cause context.Context, claim inbox.Claim, topic string, msg *message.Message) url.Values {
	metadata := make(url.Values, len(msg.Metadata))
	causeKey := letter.CauseKey(cause, claim.Key)
	for name, value := range letter.MarkReply(cause, topic, letter.Passed(cause, causeKey)) {
		metadata.Set(name, value)
	}

	for name, value := range msg.Metadata {
		switch name {
		case eventID, identity.TopicsHeader, wire.HeaderInherited, wire.HeaderRepeated:
		case wire.HeaderCauseConsumer, wire.HeaderCauseKey, wire.HeaderCausePath:
		case wire.HeaderConsumerDeclares:
			if value == topic {
				metadata.Set(name, value)
			}
		case wire.HeaderSendKey, wire.HeaderSendTombstone, wire.HeaderSendPublisher, wire.HeaderSendExchange:
			metadata.Set(name, value)
		default:
			if !wire.Ours(name) && !wire.Broker(name) && !wire.Derived(msg.Metadata, name) {
				metadata.Set(name, value)
			}
		}
	}

	if claim.Consumer != "" {
		metadata.Set(wire.HeaderCauseConsumer, claim.Consumer)
	}
	if causeKey != "" {
		metadata.Set(wire.HeaderCauseKey, causeKey)
	}
	if earlier := wire.LineageOf(func(name string) string { return letter.Incoming(cause, name) }); len(earlier) > 0 {
		metadata.Set(wire.HeaderCausePath, earlier.Header())
	}
	return metadata
}
