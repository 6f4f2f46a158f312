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
)

// OfRecord reports whether metadata of this name describes a received Kafka record.
func OfRecord(name string) bool { return strings.HasPrefix(name, prefixRecord) }

// Metadata with which an event instructs its publisher.
const (
	// HeaderSendKey is the record key on Kafka, and the JMSXGroupID on Artemis.
	HeaderSendKey = Prefix + "send-key"
	// HeaderSendTombstone makes an event without a payload a tombstone.
	HeaderSendTombstone = Prefix + "send-tombstone"
	// HeaderSendPartition is the partition that a reply must reach: 4 bytes, big-endian.
	HeaderSendPartition = Prefix + "send-partition"
)
