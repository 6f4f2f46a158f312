package letter

import (
	"context"
	"time"
)

type retryKey struct{}

// WithRetryKey tells a Delayer the key of the message, so that operators can find it while it waits.
func WithRetryKey(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, retryKey{}, key)
}

// RetryKey returns what WithRetryKey was given.
func RetryKey(ctx context.Context) string {
	key, _ := ctx.Value(retryKey{}).(string)
	return key
}

// Unsent is a message of an outbox that is not sent yet.
type Unsent struct {
	Topic     string    `json:"topic"`
	EventID   string    `json:"event_id"`
	WrittenAt time.Time `json:"written_at"`
	// SendAt is when it will be sent, if PublishAt wrote it.
	SendAt time.Time `json:"send_at,omitzero"`
	// Aside is its id if it was set aside.
	Aside int64 `json:"aside,omitempty"`
	// Key of a message that waits for a retry, in stored form.
	Key string `json:"key,omitempty"`
	// Causes are the claims that led to it, the earliest first: consumer=key&consumer=key, percent-encoded.
	Causes string `json:"causes,omitempty"`
	// Correlated: it has the correlation id that was looked for, but came of another message.
	Correlated bool `json:"correlated,omitempty"`
}
