package queued

import (
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Row is one message of a queue.
type Row struct {
	Message *message.Message
	// AMQP is nil unless the message came from RabbitMQ. It has what metadata cannot hold: the types of headers, and
	// tables and arrays. Sekali's own headers are stored only in the metadata, where operators' commands change them.
	AMQP *inbound.AMQP
	// Lane is the broker's group of the message, or "".
	Lane string
	// Key is the idempotency key of a retry, by which operators find it. It is only written.
	Key string
	// MayProbe lets a retry run before it is due, see FindProbes. It is only written.
	MayProbe bool
	// InFront makes PutLast give the row to the front of its lane, beside any that are there. It is only written.
	InFront bool
	// ID is only read.
	ID int64

	holder string    // empty unless the row is written as abandoned
	since  time.Time // the created_at of a pending row, or zero for the present time
}

// LaneID is the value of the column lane. It is empty for a message without a lane.
type LaneID string

// LaneID keeps replayed messages apart from live messages, which cannot run before the replay has ended. A record that
// was read again shares the live lane, because the later records of its key must wait for it.
func (r Row) LaneID() LaneID {
	if r.Lane == "" {
		return ""
	}

	if mark := r.Message.Metadata[wire.HeaderReplay]; mark != "" && mark != wire.Reread {
		return hashLane(replayKind, r.Lane)
	}

	return LiveLaneID(r.Lane)
}

// LiveLaneID returns the LaneID of the broker's own messages in a lane.
func LiveLaneID(lane string) LaneID { return hashLane(liveKind, lane) }

const (
	liveKind   = "live "
	replayKind = "replay "
)

func hashLane(kind, name string) LaneID {
	sum := sha256.Sum256([]byte(kind + name))
	return LaneID(hex.EncodeToString(sum[:16]))
}

func (l LaneID) literal() string { return "'" + string(l) + "'" }

// content returns the values of event_id, uuid, metadata and payload. inParts is nil if the row has the whole payload.
func (r Row) content(inParts *split) []any {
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
	metadata.Del(outboxrow.Typed) // any producer can write that header
	if r.AMQP != nil {
		typed, _ := outboxrow.Delivery(letter.WithOwnHeaders(r.AMQP, nil)) // it can encode all types of AMQP
		metadata.Set(outboxrow.Typed, typed)
	}

	payload := []byte(r.Message.Payload)
	if payload == nil {
		payload = []byte{}
		metadata.Set(outboxrow.NilPayload, "1")
	}
	if inParts != nil {
		payload = payload[:sqldb.HeadBytes]
		metadata.Set(outboxrow.Parts, inParts.String())
	}

	return []any{url.QueryEscape(r.Message.Metadata[eventID]), url.QueryEscape(r.Message.UUID), metadata.Encode(), payload}
}

// setContent reverses content, and returns all stored metadata.
func (r *Row) setContent(eventID, uuid, metadata string, payload []byte) (stored url.Values) {
	r.Message, stored = outboxrow.Message(eventID, uuid, metadata, payload)
	if d := outboxrow.ReadDelivery(stored.Get(outboxrow.Typed), r.Message.Payload); d != nil {
		r.AMQP = new(letter.WithOwnHeaders(d, r.Message.Metadata))
	}

	return stored
}

// setPayload completes a row whose content was set without its payload.
func (r *Row) setPayload(payload []byte) {
	r.Message.Payload = payload
	if r.AMQP != nil {
		r.AMQP.Body = payload
	}
}

// version3 returns the values of may_probe and owner_part.
func (r Row) version3() []any {
	values := []any{nil, nil}
	if r.MayProbe {
		values[0] = 1
	}
	if partition, ok := r.OwnerPartition(); ok {
		values[1] = partition
	}

	return values
}

func (r Row) isRetry() bool { return r.Message.Metadata[wire.HeaderLastError] != "" }

// SizeOf estimates the memory of rows.
func SizeOf(rows ...Row) (bytes int) {
	const overhead = 1 << 10
	for _, r := range rows {
		bytes += overhead + len(r.Message.Payload)
		for name, value := range r.Message.Metadata {
			bytes += len(name) + len(value)
		}
		if r.AMQP != nil {
			bytes += overhead
		}
	}

	return bytes
}

func idsOf(rows []Row) []int64 {
	ids := make([]int64, len(rows))
	for i, r := range rows {
		ids[i] = r.ID
	}

	return ids
}

// lanesOf returns each lane of the rows once.
func lanesOf(rows []Row) (lanes []LaneID) {
	for _, r := range rows {
		if r.Lane != "" {
			lanes = append(lanes, r.LaneID())
		}
	}
	slices.Sort(lanes)

	return slices.Compact(lanes)
}
