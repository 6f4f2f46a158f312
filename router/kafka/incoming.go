package kafka

import (
	"maps"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// headerUUID is where watermill-kafka keeps a message's UUID.
const headerUUID = "_watermill_message_uuid"

// messageOf reads a record as watermill-kafka and package pubsub do: of headers with one name, the last counts.
// The payload shares the record's memory.
func messageOf(r *kgo.Record) *message.Message {
	msg := &message.Message{Payload: r.Value, Metadata: make(message.Metadata, len(r.Headers))}
	for _, header := range r.Headers {
		msg.Metadata[header.Key] = string(header.Value)
	}
	if hasAddedContentType(r, msg.Metadata) {
		delete(msg.Metadata, headerContentType)
	}
	uuid, fromWatermill := msg.Metadata[headerUUID]
	msg.UUID = uuid
	delete(msg.Metadata, headerUUID)
	msg = portable.Unpack(msg)

	// watermill-kafka also sends a null value for an event with an empty payload.
	tombstone := r.Value == nil && r.Key != nil && (!fromWatermill || msg.Metadata[wire.HeaderSendTombstone] != "")
	maps.DeleteFunc(msg.Metadata, func(name, _ string) bool { return isLocal(name) })

	msg.Metadata[wire.RecordPartition] = strconv.Itoa(int(r.Partition))
	msg.Metadata[wire.RecordOffset] = strconv.FormatInt(r.Offset, 10)
	msg.Metadata[wire.RecordTime] = r.Timestamp.UTC().Format(time.RFC3339Nano)
	if r.Key != nil {
		msg.Metadata[wire.RecordKey] = string(r.Key)
	}
	if topic := msg.Metadata[wire.SpringReplyTopic]; topic != "" && msg.Metadata[wire.MetadataReplyTo] == "" {
		msg.Metadata[wire.MetadataReplyTo] = topic
	}
	if tombstone {
		msg.Metadata[wire.RecordTombstone] = "true"
	}
	if tombstone && !fromWatermill {
		msg.Metadata[wire.RecordNull] = "true"
	}

	return msg
}

// isLocal reports whether metadata of this name stands for a field of the record, and not for a header.
func isLocal(name string) bool {
	return wire.OfRecord(name) ||
		name == wire.HeaderSendKey || name == wire.HeaderSendTombstone || name == wire.HeaderSendPartition
}

// laneOf returns the broker.Delivery.Lane of a record.
func (b *transport) laneOf(r *kgo.Record) string {
	if !b.lanes {
		return ""
	}

	return wire.Bounded(string(r.Key))
}
