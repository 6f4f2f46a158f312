package outboxrow

import (
	"net/url"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// longestKeep is the longest time.Duration, in seconds. It keeps a marker that was written by hand in range.
const longestKeep = int64(1<<63-1) / int64(time.Second)

// SetKeep marks a row to be kept for d after it is sent.
func SetKeep(metadata url.Values, d time.Duration) {
	metadata.Set(wire.MetadataKeep, strconv.FormatInt(int64(d/time.Second), 10))
}

// Keepable is false for retries, replayed messages and replies. They go to one queue, not to the consumers of a topic.
func Keepable(stored url.Values) bool {
	return !stored.Has(wire.HeaderQueue) && !stored.Has(wire.HeaderReplay) && !stored.Has(wire.HeaderReply)
}

// ReadKeep returns for how many seconds the writer of a row wants it kept after it is sent.
func ReadKeep(stored url.Values) int64 {
	if !stored.Has(wire.MetadataKeep) {
		return 0
	}
	seconds, _ := strconv.ParseInt(stored.Get(wire.MetadataKeep), 10, 64)

	return min(max(seconds, 0), longestKeep)
}
