package kafka

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

// anyPartition leaves the choice to the partitioner.
const anyPartition = -1

// recordOf returns an event as Java and watermill-kafka read it.
func recordOf(topic string, msg *message.Message) kgo.Record {
	r := kgo.Record{Topic: topic, Partition: anyPartition, Value: msg.Payload}
	if key := cmp.Or(msg.Metadata[wire.HeaderSendKey], msg.Metadata[wire.HeaderGroup]); key != "" {
		r.Key = []byte(key)
	}
	if partition := msg.Metadata[wire.HeaderSendPartition]; len(partition) == 4 {
		r.Partition = int32(binary.BigEndian.Uint32([]byte(partition))) //nolint:gosec // Java's int has a sign
	}

	add := func(name, value string) {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
	}
	if contentType := missingContentType(msg.Metadata); contentType != "" {
		add(headerContentType, contentType) // first, see hasAddedContentType
	}
	add(headerUUID, msg.UUID)
	for name, value := range portable.PackReserved(msg.Metadata) {
		if !isLocal(name) && !wire.Derived(msg.Metadata, name) {
			add(name, value)
		}
	}

	switch {
	case len(r.Value) > 0:
	case msg.Metadata[wire.HeaderSendTombstone] == "true":
		r.Value = nil
		add(wire.HeaderSendTombstone, "true")
	default:
		r.Value = []byte{} // compaction would take a null value for a deletion
	}

	return r
}

// sizeOf returns a little more than a record takes in a batch.
func sizeOf(r *kgo.Record) int {
	size := 128 + len(r.Key) + len(r.Value)
	for _, header := range r.Headers {
		size += 10 + len(header.Key) + len(header.Value)
	}

	return size
}

// partitioner hashes record keys as Java does, unless a record names its partition.
type partitioner struct{}

// ForTopic implements kgo.Partitioner.
func (partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return topicPartitioner{kgo.StickyKeyPartitioner(nil).ForTopic(topic)}
}

type topicPartitioner struct{ java kgo.TopicPartitioner }

// RequiresConsistency implements kgo.TopicPartitioner.
func (p topicPartitioner) RequiresConsistency(r *kgo.Record) bool {
	return r.Partition > anyPartition || p.java.RequiresConsistency(r)
}

// Partition implements kgo.TopicPartitioner.
func (p topicPartitioner) Partition(r *kgo.Record, n int) int {
	switch {
	case r.Partition > anyPartition:
		return int(r.Partition)
	case r.Key == nil:
		return rand.IntN(n)
	}

	return p.java.Partition(r, n)
}
