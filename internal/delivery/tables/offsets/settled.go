package offsets

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
)

// Settled says which records above a position are done. It protects the records that finished without a claim.
//
// It lists the exceptions, so its size follows the owner's buffer and not the backlog: every record below Until is done,
// unless Open or Keys has it. A nil Settled has no records. A Settled never changes once a Position has it.
type Settled struct {
	// Until follows the last record that finished without a claim.
	Until int64
	// Open has the offsets of unfinished records, in rising order.
	Open []int64
	// Keys has the record keys that have fallen behind, each with the offset from which its records are unfinished.
	Keys map[KeyHash]int64
	// Newest covers the stamps of all records that are done.
	Newest Stamp
}

// KeyHash stands for a record key, which can be long or personal. A collision repeats records, and skips none.
type KeyHash string

// HashKey returns the same hash for a null key and an empty key.
func HashKey(key string) KeyHash {
	sum := sha256.Sum256([]byte(key))
	return KeyHash(hex.EncodeToString(sum[:8]))
}

// Stamp tells a record from a later record with the same offset, as after Kafka has truncated the log.
type Stamp struct {
	// Epoch is the epoch of the leader that wrote the record.
	Epoch int32
	// Millis is the record's timestamp. It helps where a server has no epochs, or starts them again.
	Millis int64
}

// Max returns the lowest stamp that covers both stamps.
func (s Stamp) Max(other Stamp) Stamp {
	return Stamp{Epoch: max(s.Epoch, other.Epoch), Millis: max(s.Millis, other.Millis)}
}

// Has reports whether a record is done.
func (s *Settled) Has(offset int64, key string, stamp Stamp) bool {
	if s == nil || offset >= s.Until || s.DisprovedBy(offset, stamp) {
		return false
	}
	if _, open := slices.BinarySearch(s.Open, offset); open {
		return false
	}
	from, behind := s.Keys[HashKey(key)]

	return !behind || offset < from
}

// DisprovedBy reports whether a record has replaced one of the records that s describes.
func (s *Settled) DisprovedBy(offset int64, stamp Stamp) bool {
	return s != nil && offset < s.Until && s.Newest.Max(stamp) != s.Newest
}

// Equal reports whether both have the same fields, or are nil.
func (s *Settled) Equal(other *Settled) bool {
	if s == nil || other == nil {
		return s == other
	}

	return s.Until == other.Until && s.Newest == other.Newest &&
		slices.Equal(s.Open, other.Open) && maps.Equal(s.Keys, other.Keys)
}
