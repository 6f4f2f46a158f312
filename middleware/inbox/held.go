package inbox

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Held returns those of the keys, in their stored form, whose messages an ordered consumer holds until their turn.
// They have left the queue, but have no claim yet.
func (b privateInbox) Held(ctx context.Context, consumer string, keys ...string) (held []string, err error) {
	store, ok := b.store.(driver.HeldStore)
	if !ok || len(keys) == 0 {
		return nil, nil
	}

	err = b.admin("look for held messages", func() (err error) {
		held, err = store.Held(ctx, consumer, keys)
		return err
	})

	return held, err
}
