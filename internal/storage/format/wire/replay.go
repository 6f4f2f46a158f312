package wire

import "time"

// HeaderFirstTime is the time of the first event in a chain of causes, plus the delays of timers since. No earlier copy
// of the message can have been delivered before it. It belongs to the event, so it lacks Prefix.
const HeaderFirstTime = "sekali_first_time"

// HeaderRepeated marks an event of repeated work: its producer's database was restored after the event's first time. An
// earlier run of the handler may have published other values. Like HeaderFirstTime, it belongs to the event.
const HeaderRepeated = "sekali_repeated"

// HeaderReplay marks a message that a replay sent. Its retries keep the mark, and the messages that it causes do not.
const HeaderReplay = Prefix + "replay"

// Reread is the value of HeaderReplay in a message that shares the live lane of its key: a record that a recovery has read
// from Kafka again, or a replay to a queue with key lanes.
const Reread = "reread"

// MetadataKeep is in an outbox row that must be kept after it is sent, for so many seconds. It is never sent.
const MetadataKeep = Prefix + "keep"

// MetadataDefaultID says that the sender chose no event_id. If a codec has put a placeholder into the body and the header,
// that is its value; otherwise it is the message's UUID. It is neither stored nor sent.
const MetadataDefaultID = Prefix + "default-id"

// FormatFirstTime returns the value of HeaderFirstTime.
func FormatFirstTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// ParseFirstTime reads HeaderFirstTime.
func ParseFirstTime(text string) (t time.Time, ok bool) {
	if text == "" {
		return t, false
	}
	t, err := time.Parse(time.RFC3339, text)

	return t, err == nil
}
