package outbox

import (
	"crypto/sha256"
	"errors"
	"net/url"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// eventID is the metadata that identifies an event, however often it is sent.
const eventID = "event_id"

// row is one message as a table has it. All texts are percent-encoded: so they are the same in every
// database, whatever bytes they have.
type row struct {
	id                             int64
	eventID, topic, uuid, metadata string
	payload                        []byte
	size                           int64
	source                         *table              // from which the relay has read it
	writer                         outboxrow.Signature // set by message
	keep                           int64               // seconds, likewise
	keepable                       bool                // set by message, see outboxrow.Keepable

	// Only while it is written:
	timer   *timer
	counter numbering.Counter  // that numbers it, if any
	content *[sha256.Size]byte // nil if the id is random
	derived bool               // the id, from the claim
	cause   inbox.Claim        // of the incoming message, if any
}

// columns of a row without its id, in the order of row.values.
const columns = "event_id, topic, uuid, metadata, payload"

func (r *row) values() []any { return []any{r.eventID, r.topic, r.uuid, r.metadata, r.payload} }

func (r *row) table() string {
	if r.timer != nil {
		return laterTable.Name
	}
	return outboxTable.Name
}

func newRow(topic, event string, msg *message.Message, metadata url.Values) *row {
	if msg.Payload == nil {
		metadata.Set(outboxrow.NilPayload, "1")
	}

	r := &row{eventID: url.QueryEscape(event), topic: url.QueryEscape(topic), uuid: url.QueryEscape(msg.UUID), metadata: metadata.Encode(), payload: msg.Payload}
	if r.payload == nil {
		r.payload = []byte{}
	}
	return r
}

// rowAsIs returns the row of a message whose readers may have seen it, and must find the same key in it again.
func rowAsIs(topic string, msg *message.Message) *row {
	metadata := make(url.Values, len(msg.Metadata))
	for name, value := range msg.Metadata {
		if name != eventID || value == "" {
			metadata.Set(name, value)
		}
	}

	return newRow(topic, msg.Metadata[eventID], msg, metadata)
}

// message returns the message of a row, and its topic.
func (r *row) message() (topic string, msg *message.Message) {
	msg, stored := outboxrow.Message(r.eventID, r.uuid, r.metadata, r.payload)
	r.writer, r.keep = outboxrow.ReadSignature(stored), outboxrow.ReadKeep(stored)
	r.keepable = outboxrow.Keepable(stored)
	outboxrow.Address(msg, stored)
	return decode(r.topic), msg
}

func decode(text string) string { return outboxrow.Decode(text) }

// errNoTx is for a publish without a transaction.
var errNoTx = errors.New("the context of the message has no transaction: make it with message.NewMessageWithContext " +
	"and the context of the handler; outside a handler, publish in InTx or with outbox.In(tx)")
