package verdict

// The middleware of release 44de440e stored the events of a run with its claim, and published them after the commit. If that
// failed, the message was poisoned although it is processed, and only a duplicate sends its events. A Watermill application that
// has replaced this middleware moves them to its outbox when it gets the duplicate. So such a letter must be sent, not resolved.

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// findUnsentEvents sets Judgement.HasStoredEvents for the letters of one consumer.
func findUnsentEvents(ctx context.Context, c *dead.Registered, judged map[*dead.Letter]*Judgement) error {
	store, isSQL := c.SQLStore()
	if c.StoredTopic == "" || !isSQL {
		return nil
	}

	var processed []*dead.Letter
	var keys []string
	for _, one := range lettersByID(judged) {
		isUnsent := one.State == dead.Waiting || one.State == dead.Sending
		if isUnsent && judged[one].Verdict == Processed && one.VirtualHost == wire.Application {
			processed = append(processed, one)
			keys = append(keys, one.Key)
		}
	}
	if len(processed) == 0 {
		return nil
	}

	stored, err := store.ResponseKeys(ctx, c.Name, keys)
	if err != nil {
		return fmt.Errorf("inbox %q: %w", c.InboxName, err)
	}
	for _, one := range processed {
		if slices.Contains(stored, one.Key) {
			judged[one].HasStoredEvents = true
			judged[one].Why += ", but its events may never have been published: a redrive sends it, so that its " +
				"consumer publishes them without running the handler again"
		}
	}

	return nil
}
