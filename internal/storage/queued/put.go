package queued

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Row is one message of a queue.
type Row struct {
	Message *message.Message
	// Lane is the broker's group of the message, or "".
	Lane string
	// Key is the idempotency key of a retry, by which operators find it. Take does not set it.
	Key string

	// Only Take sets the fields below.
	ID int64
	// Abandoned reports that the lease of an earlier holder has run out.
	Abandoned bool
}

// LaneID is the value of the column lane. It is empty for a message without a lane.
type LaneID string

// LaneID keeps replayed messages apart from live messages, which cannot run before the replay has ended. A record that
// was read again shares the live lane, because the later records of its key must wait for it.
func (r Row) LaneID() LaneID {
	if r.Lane == "" {
		return ""
	}

	kind := "live "
	if mark := r.Message.Metadata[wire.HeaderReplay]; mark != "" && mark != wire.Reread {
		kind = "replay "
	}
	sum := sha256.Sum256([]byte(kind + r.Lane))

	return LaneID(hex.EncodeToString(sum[:16]))
}

// content returns the values of event_id, uuid, metadata and payload.
func (r Row) content() []any {
	const eventID = "event_id"

	metadata := make(url.Values, len(r.Message.Metadata)+1)
	for name, value := range r.Message.Metadata {
		if name != eventID || value == "" {
			metadata.Set(name, value)
		}
	}
	if r.Key != "" {
		metadata.Set(outboxrow.RetryKey, wire.StoredKey(r.Key))
	}

	payload := []byte(r.Message.Payload)
	if payload == nil {
		payload = []byte{}
		metadata.Set(outboxrow.NilPayload, "1")
	}

	return []any{url.QueryEscape(r.Message.Metadata[eventID]), url.QueryEscape(r.Message.UUID), metadata.Encode(), payload}
}

// Put adds front rows that are due after wait, in one transaction. The error is broker.Refused if the database does not
// take their content.
func (u Queue) Put(ctx context.Context, wait time.Duration, rows ...Row) error {
	committing := false
	err := u.db.Write(ctx, func(q *sqldb.Tx) error {
		for _, r := range rows {
			u.insert(q, r, "0, ?", wait)
		}
		committing = q.Err == nil

		return nil
	})
	if err == nil || committing {
		return err
	}

	var values []any
	for _, r := range rows {
		values = append(values, r.content()...)
	}
	if sqldb.Refuses(ctx, u.db, err, values) {
		return broker.Refused.Errorf("table %s does not take the message (on MySQL, raise max_allowed_packet): %w", Table, err)
	}

	return broker.NotSent.Errorf("write to table %s: %w", Table, err)
}

// insert adds a row. place has the values of behind and due_at, and args its arguments.
func (u Queue) insert(q *sqldb.Tx, r Row, place string, args ...any) {
	args = append([]any{u.broker, u.topic, r.LaneID(), url.QueryEscape(r.Lane)}, args...)
	q.Exec("INSERT INTO "+Table+" ("+inserted+") VALUES (?, ?, ?, ?, "+place+", ?, ?, ?, ?, now())",
		append(args, r.content()...)...)
}
