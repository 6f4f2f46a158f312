package stack

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/responses"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A plain router has no relay. If its handler published before the commit, each retry would send another event. If it
// published after the commit, a crash would lose the event, because the redelivery is a duplicate. So Idempotent stores a
// run's events with its claim, and sends them between the commit and the ack. A duplicate sends the stored events again,
// with the same UUIDs: the broker's redelivery takes the place of a relay.

// event is a message that a handler has returned or published. Its JSON is stored.
type event struct {
	// Returned says that the router publishes it. Otherwise it goes to Topic of the named Publisher.
	Returned  bool   `json:"returned,omitzero"`
	Publisher string `json:"publisher,omitzero"`
	Topic     string `json:"topic,omitzero"`

	UUID     string            `json:"uuid"`
	Metadata map[string][]byte `json:"metadata"` // a value need not be UTF-8
	Payload  []byte            `json:"payload"`

	ctx context.Context // nil after a load
}

// message returns the event for its publisher. A stored event gets the context of the duplicate.
func (e event) message(duplicate context.Context) *message.Message {
	msg := message.NewMessageWithContext(duplicate, e.UUID, e.Payload)
	if e.ctx != nil {
		msg.SetContext(context.WithoutCancel(e.ctx))
	}
	for name, value := range e.Metadata {
		msg.Metadata[name] = string(value)
	}

	return msg
}

// pendingEvents collects the events of one run. It is safe for concurrent use.
type pendingEvents struct {
	cause *message.Message

	mu     sync.Mutex
	events []event
	closed bool
}

// add appends messages with the destination of to. It returns false if the run has ended.
func (p *pendingEvents) add(to event, msgs []*message.Message) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}

	for _, msg := range msgs {
		e := to
		e.UUID = msg.UUID
		e.Payload = bytes.Clone(msg.Payload)
		e.ctx = msg.Context()
		e.Metadata = make(map[string][]byte, len(msg.Metadata))
		for name, value := range msg.Metadata {
			if !p.inherits(msg, name) {
				e.Metadata[name] = []byte(value)
			}
		}
		p.events = append(p.events, e)
	}

	return true
}

// inherits reports whether a new message has copied an ID from the metadata of its cause. All events of the run would
// then have one key, and only the first would take effect.
func (p *pendingEvents) inherits(msg *message.Message, name string) bool {
	isID := name == "event_id" || name == amqpMessageID || name == jmsMessageID
	return isID && msg.UUID != p.cause.UUID && msg.Metadata[name] == p.cause.Metadata[name]
}

func (p *pendingEvents) close() []event {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true

	return p.events
}

// eventStore keeps events in the table of responses.
type eventStore struct {
	store   sqldb.InboxStore
	dialect *sqldb.Dialect
}

// newEventStore returns nil if the inbox is not in an SQL database.
func newEventStore(b *inbox.Inbox) *eventStore {
	store, ok := inboxlink.Of(b).Store.(sqldb.InboxStore)
	if !ok {
		return nil
	}

	return &eventStore{store: store, dialect: store.ClaimsTable().Dialect}
}

const createResponses = "if the table " + sqldb.ResponsesTable + " is missing, call middleware.Open, or run: " +
	"sekali migrate --apply"

// save writes events in the transaction of ctx.
func (s *eventStore) save(ctx context.Context, c inbox.Claim, events []event) error {
	body, err := json.Marshal(events)
	if err != nil {
		return err
	}

	none := []byte{} // only HTTP responses have a fingerprint and a header
	text, args := s.dialect.Compose(responses.Upsert(s.dialect, sqldb.ResponsesTable),
		sqldb.UTF8(inbox.StoredKey(c.Key)), sqldb.UTF8(c.Consumer), none, 0, none, body)
	write := txn.Pending{SQL: text, Args: args, Explain: func(err error) error {
		return fmt.Errorf("store the handler's events: %w; %s", err, createResponses)
	}}

	tx := txn.From(ctx)
	if err := tx.Closing(func() error { return tx.WithCommit(ctx, write) }); err != nil {
		return write.Explain(err)
	}

	return nil
}

// load returns the events of a committed claim.
func (s *eventStore) load(ctx context.Context, c inbox.Claim) ([]event, error) {
	body, err := s.store.ResponseBody(ctx, c.Consumer, inbox.StoredKey(c.Key))
	if err != nil {
		return nil, fmt.Errorf("read the events of a duplicate: %w; %s", err, createResponses)
	}
	if body == nil {
		return nil, nil
	}

	var events []event
	if err := json.Unmarshal(body, &events); err != nil {
		return nil, fmt.Errorf("read the events of a duplicate: %w", err)
	}

	return events, nil
}
