// Package numbering has what the outbox, package order and the operators' tools share about the numbers of ordered
// messages. Names, hashes and keys are stored, so they must never change.
package numbering

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Table has the producer's counters.
const Table = "sekali_outbox_numbers"

// Name returns the value of wire.HeaderCounter. Each database counts by itself.
func Name(stream, database string) string { return fmt.Sprintf("%s@%.16s", stream, database) }

// Stream is the reverse of Name. ok is false for a counter of another database.
func Stream(name, database string) (stream string, ok bool) {
	return strings.CutSuffix(name, Name("", database))
}

// NameOf returns the counter of a message, or "". An older outbox leaves the header in a copy that it numbers anew.
func NameOf(header func(name string) string) string {
	if counted := header(wire.HeaderCounted); counted != "" && counted != header("event_id") {
		return ""
	}

	return header(wire.HeaderCounter)
}

// Hash is the name of a counter as a consumer stores it. It is positive, and 0 for "".
func Hash(name string) int64 {
	if name == "" {
		return 0
	}
	sum := sha256.Sum256([]byte(name))

	return int64(binary.BigEndian.Uint64(sum[:])>>1 | 1) //nolint:gosec // 63 bits
}

// Differ reports whether two hashes are known to belong to different counters. The hash 0 means an unknown counter.
func Differ(a, b int64) bool { return a != 0 && b != 0 && a != b }

// Parse reads a number from 0. The highest int64 is none, because it has no successor.
func Parse(text string) (n int64, ok bool) {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return n, err == nil && n >= 0 && n < math.MaxInt64
}

// Counter has the keys of a group in Table.
type Counter struct {
	Key string
	// Floor is set if consumers store the group as a hash, from which no one can compute Key. If that row exists, the
	// counter continues above it.
	Floor string
}

// CounterOf returns the counter of a group in a stream.
func CounterOf(stream, group string) Counter {
	c := Counter{Key: key(stream, group)}
	if stored := wire.StoredKey(group); stored != group {
		c.Floor = StoredKey(stream, stored)
	}

	return c
}

// StoredKey returns the key that raises the counter of a group in stored form.
func StoredKey(stream, stored string) string {
	if wire.StoredKey(stored) != stored { // only a hash is hashed again
		return "floor/" + key(stream, stored)
	}

	return key(stream, stored)
}

func key(stream, group string) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%x %x", stream, group)))
}
