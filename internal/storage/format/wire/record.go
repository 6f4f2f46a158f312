package wire

import "strings"

const prefixRecord = "sekali_record_"

// Metadata that describes a received Kafka record. Retries, dead letters and redrives keep it. Events and fingerprints
// never have it.
const (
	RecordKey       = prefixRecord + "key"
	RecordPartition = prefixRecord + "partition"
	RecordOffset    = prefixRecord + "offset"
	RecordTime      = prefixRecord + "time"
	RecordTombstone = prefixRecord + "tombstone"
	// RecordNull marks a tombstone whose producer may have meant an event without data. A consumer that takes it for
	// such an event removes RecordTombstone.
	RecordNull = prefixRecord + "null"
)

// JMSGroup is the metadata with the message group of a JMS broker.
const JMSGroup = "JMSXGroupID"

// LaneOf returns the record key, the message group or the application's lane in the headers of a dead letter, or "".
func LaneOf(headers map[string]any) string {
	for _, name := range [...]string{HeaderLane, RecordKey, JMSGroup} {
		if lane, ok := headers[name].(string); ok {
			return Bounded(lane)
		}
	}

	return ""
}

// OfRecord reports whether metadata of this name describes a received Kafka record.
func OfRecord(name string) bool { return strings.HasPrefix(name, prefixRecord) }

// Metadata with which an event instructs its publisher.
const (
	// HeaderSendKey is the record key on Kafka, and the JMSXGroupID on a JMS broker.
	HeaderSendKey = Prefix + "send-key"
	// HeaderSendTombstone makes an event without a payload a tombstone.
	HeaderSendTombstone = Prefix + "send-tombstone"
	// HeaderSendExchange is the exchange of the service that has written a kept event, see ParseRoute. It stays in the database.
	HeaderSendExchange = Prefix + "send-exchange"
	// HeaderSendPartition is the partition that a reply must reach: 4 bytes, big-endian.
	HeaderSendPartition = Prefix + "send-partition"
)

// The headers of a request from Spring Kafka. The correlation ID and the partition are binary.
const (
	SpringReplyTopic     = "kafka_replyTopic"
	SpringReplyPartition = "kafka_replyPartition"
	SpringCorrelation    = "kafka_correlationId"
)

// MetadataReplyTo is the reply address of a request on every broker.
const MetadataReplyTo = "amqp-reply-to"

// Derived reports whether a transport has added an entry of the metadata, which the producer has not sent.
func Derived(metadata map[string]string, name string) bool {
	return OfRecord(name) || IsProperty(name) ||
		name == MetadataReplyTo && metadata[RecordOffset] != "" && metadata[name] == metadata[SpringReplyTopic]
}

// AsRecord changes the metadata of an event that bypasses Kafka, so that its handler sees record key and tombstone.
func AsRecord(metadata map[string]string) {
	for sent, received := range map[string]string{HeaderSendKey: RecordKey, HeaderSendTombstone: RecordTombstone} {
		if value := metadata[sent]; value != "" {
			metadata[received] = value
			delete(metadata, sent)
		}
	}
}
