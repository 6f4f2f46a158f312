package outbox

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// messageType is rabbit.MetadataType.
const messageType = "amqp-type"

// derives reports whether the default IDs of a claim's events are derived from it. In mode Observe the key rule is on
// trial, so equal keys prove nothing.
func (p publication) derives(c inbox.Claim) bool {
	return p.outbox.config.KeepSent > 0 && !p.tx.Observing && c.Key != "" && p.tx.Owner != nil && p.tx.Owner.Holds(c.Key)
}

// derivedID is the same when the handler runs again after a restore, whatever else it publishes then.
func (p publication) derivedID(c inbox.Claim, msg *message.Message) string {
	if msg.Metadata[wire.HeaderSendTombstone] != "" {
		return identity.Derive(c.Key, "tombstone", p.tx.Origin, p.topic, msg.Metadata[wire.HeaderSendKey])
	}

	return identity.Derive(c.Key, "event", p.tx.Origin, p.topic, msg.Metadata.Get(messageType))
}

// checkDerivable refuses an ID that would differ when the handler runs again. byUUID says that it is the message's UUID.
func (p publication) checkDerivable(cause context.Context, c inbox.Claim, byUUID bool) error {
	switch {
	case p.outbox.config.KeepSent == 0:
	case byUUID && p.derives(c):
		return inbox.Permanent(fmt.Errorf("publish: the UUID of a message to %q would be its event_id, and may differ when "+
			"the handler runs again after a restore: set the header event_id, or use Outbox.Publish to have it derived", p.topic))
	case !byUUID && p.tx.Batch && c.Key == "":
		const fix = "give it an event_id (Topic.EventID), or the context of the message that caused it"
		p.warn(cause, eventID, "outbox: a batch publishes a message whose ID cannot be derived, so its messages run "+
			"one by one: "+fix)

		return fmt.Errorf("publish: with KeepSent, a batch's message to %q needs a cause: %s", p.topic, fix)
	}

	return nil
}

// errSecondEvent is the error of two events that would get one derived ID.
func (p publication) errSecondEvent() error {
	return inbox.Permanent(fmt.Errorf("publish: with KeepSent, a handler's second message of one type to %q needs an ID "+
		"that is the same in every run: set Topic.EventID, or the header event_id. If the two differ in type, as CQRS "+
		"events do, name it in the metadata %s", p.topic, messageType))
}

// withID returns a payload in which a codec's placeholder for the ID is replaced.
func withID(payload []byte, placeholder, id string) []byte {
	if placeholder == "" || !bytes.Contains(payload, []byte(placeholder)) {
		return payload
	}

	return bytes.ReplaceAll(payload, []byte(placeholder), []byte(id))
}

// firstTime returns a time before which no run of any handler can have delivered this message. A message without a known
// cause takes the earliest of the transaction.
func (p publication) firstTime(cause context.Context, later *timer) time.Time {
	now := time.Now()
	first := now

	causes := []context.Context{cause}
	if !letter.HasIncoming(cause) {
		causes = p.tx.Messages()
	}
	for _, c := range causes {
		if t, ok := wire.ParseFirstTime(letter.Incoming(c, wire.HeaderFirstTime)); ok && t.Before(first) {
			first = t
		}
	}

	if later != nil && later.at.After(now) { // or a timer that schedules itself would stay old forever
		first = first.Add(later.at.Sub(now))
	}

	return first
}
