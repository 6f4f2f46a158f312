package letter

import "time"

// Unsent is a message of an outbox that is not sent yet.
type Unsent struct {
	Topic     string    `json:"topic"`
	EventID   string    `json:"event_id"`
	WrittenAt time.Time `json:"written_at"`
	// SendAt is when it will be sent, if PublishAt wrote it.
	SendAt time.Time `json:"send_at,omitzero"`
	// Behind: it waits behind the retry of an earlier message of its group.
	Behind bool `json:"behind,omitempty"`
	// Group is that group, and BlockedBy the stored key of the earlier message.
	Group     string `json:"group,omitempty"`
	BlockedBy string `json:"blocked_by,omitempty"`
	// Attempts counts the failed attempts of a retry, and LastError says why the last one failed.
	Attempts  int    `json:"attempts,omitempty"`
	LastError string `json:"last_error,omitempty"`
	// FirstFailure is when the first attempt of a retry failed.
	FirstFailure time.Time `json:"first_failure,omitzero"`
	// Aside is its id if it was set aside.
	Aside int64 `json:"aside,omitempty"`
	// Withheld: it waits for an operator's decision about a copy of the database.
	Withheld bool `json:"withheld,omitempty"`
	// Key of a message that waits for a retry, in stored form.
	Key string `json:"key,omitempty"`
	// Causes are the claims that led to it, the earliest first: consumer=key&consumer=key, percent-encoded.
	Causes string `json:"causes,omitempty"`
	// Correlated: it has the correlation id that was looked for, but came of another message.
	Correlated bool `json:"correlated,omitempty"`

	row WaitingRow
}

// WaitingRow is the row of a stored retry or a timer. It is zero for other unsent messages.
type WaitingRow struct {
	ID int64
	// Timer and OutboxRetry are false for a row of sekali_queued.
	Timer, OutboxRetry bool
}

// SetWaitingRow is no method, because Unsent is public under another name.
func SetWaitingRow(u *Unsent, row WaitingRow) { u.row = row }

// WaitingRowOf returns what SetWaitingRow has set.
func WaitingRowOf(u Unsent) WaitingRow { return u.row }
