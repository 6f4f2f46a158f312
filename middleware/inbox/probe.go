package inbox

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// probe implements inboxlink.Prober. It inserts no claim, because the user's Begin hook may need a message.
func (b *Inbox) probe(ctx context.Context, consumer string, write bool) error {
	if !b.planOf(consumer).registered { // a Stack registers its consumer with the first message
		_, _, err := b.store.Consumer(ctx, consumer)
		return b.onlyOutage(err)
	}

	if _, err := b.mode(ctx, consumer); err != nil || !write {
		return err
	}

	for _, heartbeat := range b.registry.processes() {
		if heartbeat.Consumer == consumer {
			return b.onlyOutage(b.store.Report(ctx, heartbeat))
		}
	}
	return nil
}

// onlyOutage returns err if the database accepts no work. Claims may succeed after other errors, such as a missing grant.
func (b *Inbox) onlyOutage(err error) error {
	if err == nil || b.Class(err) != driver.Down {
		return nil
	}
	return &Error{Op: "probe the database", Class: driver.Down, Err: err}
}
