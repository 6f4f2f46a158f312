package letter

import (
	"context"
	"time"
)

// Searchable is a stored message as a search for a text reads it. Its secrets are not masked.
type Searchable struct {
	ID int64
	// Label is the key, or else the best ID that the message has.
	Label string
	// Place is its queue or topic.
	Place string
	State string
	At    time.Time
	// FirstFailure is zero if the message has not failed, or if that time is not known.
	FirstFailure time.Time

	// Names are the keys, IDs and other short texts that are stored outside the headers.
	Names   []Named
	Error   string
	Headers map[string]any
	// Body is the beginning of the body.
	Body []byte
}

// Named is a text with the name under which an operator knows it, such as "routing key".
type Named struct{ Name, Text string }

// Scan visits so many dead letters with IDs less than below, the newest first, each with bodyBytes of its body.
type Scan func(ctx context.Context, below int64, rows, bodyBytes int, visit func(Searchable)) error
