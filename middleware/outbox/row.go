package outbox

import (
	"context"
	"fmt"
	"net/url"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/letter"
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
}

// columns of a row without its id, in the order of row.values.
const columns = "event_id, topic, uuid, metadata, payload"

func (r *row) values() []any { return []any{r.eventID, r.topic, r.uuid, r.metadata, r.payload} }

// rowOf takes what the relay needs from a message. The message is not changed: the handler may run
// again with it.
func rowOf(topic, event string, msg *message.Message, add map[string]string) *row {
	metadata := make(url.Values, len(msg.Metadata)+len(add))
	for name, value := range add {
		metadata.Set(name, value)
	}
	for name, value := range msg.Metadata {
		if name != eventID && !letter.Ours(name) && !letter.Broker(name) { // a copy of an incoming message has them
			metadata.Set(name, value)
		}
	}
	return newRow(topic, event, msg, metadata)
}

func newRow(topic, event string, msg *message.Message, metadata url.Values) *row {
	r := &row{eventID: url.QueryEscape(event), topic: url.QueryEscape(topic), uuid: url.QueryEscape(msg.UUID), metadata: metadata.Encode(), payload: msg.Payload}
	if r.payload == nil {
		r.payload = []byte{}
	}
	return r
}

// message returns the message of a row, and its topic.
func (r *row) message() (topic string, msg *message.Message) {
	metadata, _ := url.ParseQuery(r.metadata) // without what someone wrote by hand and did not encode
	msg = &message.Message{UUID: decode(r.uuid), Metadata: make(message.Metadata, len(metadata)+1), Payload: r.payload}
	for name := range metadata {
		msg.Metadata.Set(name, metadata.Get(name))
	}
	if r.eventID != "" { // a delayed retry may have none
		msg.Metadata.Set(eventID, decode(r.eventID))
	}
	return decode(r.topic), msg
}

// decode returns a text that is not encoded as it is: a row that someone wrote by hand must not stop the
// others.
func decode(text string) string {
	if decoded, err := url.QueryUnescape(text); err == nil {
		return decoded
	}
	return text
}

// rows makes the rows for the messages of one publish. ctx is that of the handler, if there is one.
func (o *Outbox) rows(ctx context.Context, topic string, msgs []*message.Message) ([]*row, error) {
	run, inside := ctxkey.RunOf(ctx)
	seen := make(map[string]bool, len(msgs))
	made := make([]*row, len(msgs))
	for i, msg := range msgs {
		from := ctx
		if _, ok := inbox.Current(msg.Context()); ok { // in a batch, each can come from another message
			from = msg.Context()
		}
		claim, _ := inbox.Current(from)
		incoming, add := letter.Incoming(from, eventID), letter.Passed(from, claim.Key)
		event := msg.Metadata.Get(eventID)
		if event == "" && !inside {
			event = msg.UUID // a producer may choose it, so that it is the same when the producer runs again
		}
		// msg.Copy keeps the id of the incoming message. The next consumer would skip the new one.
		if event == "" || event == incoming || inside && run.Holds(inbox.StoredKey(event)) {
			id, err := uuid.NewV7() // in the order of time, which keeps the next inbox fast
			if err != nil {
				return nil, err
			}
			event = id.String()
		}
		if seen[event] {
			return nil, inbox.Permanent(fmt.Errorf("publish: two messages to %q have the event_id %q, so consumers would skip the second one: give each event its own", topic, event))
		}
		seen[event] = true
		if hook := o.config.Hooks.Write; hook != nil {
			if !inside {
				from = msg.Context()
			}
			msg = msg.Copy()
			msg.SetContext(from)
			hook(topic, msg)
		}
		made[i] = rowOf(topic, event, msg, letter.MarkReply(from, topic, add))
	}
	return made, nil
}

// errNoTx is for a publish without a transaction.
var errNoTx = fmt.Errorf("the context of the message has no transaction: make it with message.NewMessageWithContext and the context of the handler, or publish with outbox.In(tx)")
