package outboxlink

// An outbox keeps at least the newest UnreadKept events of a topic without a reader, and UnreadKeptInAll of all such topics.
const (
	UnreadKept      = 10_000
	UnreadKeptInAll = 100_000
)

// Unread counts the events that no queue took, and that need no operator.
type Unread struct {
	// Kept events are set aside.
	Kept int64 `json:"kept"`
	// CountsDrops is false if the table with Dropped and Allowed is not migrated, or not granted.
	CountsDrops bool `json:"counts_drops"`
	// Dropped events were displaced by newer ones.
	Dropped int64 `json:"dropped"`
	// Allowed events were dropped at once, because of AllowUnroutable.
	Allowed int64 `json:"allowed"`
	// Topics have kept events. The topic with the most comes first.
	Topics []UnreadTopic `json:"-"`
}

// UnreadTopic is one topic of Unread.
type UnreadTopic struct {
	Topic         string
	Kept, Dropped int64
}
