package inbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A consumer of a Watermill application is registered with the queue "/watermill/NAME". The same handler on the program's own
// router was registered with its topic or its queue on the broker, and an instance of that program refuses any other.
//
// So the application leaves the row's queue as it is, and notes in the consumer's topology that it has taken that queue over.
// The store then reports the application's queue to all of Sekali, see driver.Consumer.TakenOver. Both versions can start and
// run side by side, with the same claims.

// takesOver reports whether an application registers as c, and a program with its own router has written row.
func (b *Inbox) takesOver(ctx context.Context, row, c Consumer) (bool, error) {
	switch {
	case !wire.OfApplication(c.Queue) || row.Service != c.Service:
		return false, nil
	case wire.OfApplication(row.Queue):
		return row.TakenOver != "", nil
	}

	topologies, err := b.listing.Topologies(ctx)

	return err == nil && inboxlink.IsHandWired(row, topologies[row.Name]), err
}

// RenewTakeover notes the takeover of a consumer again. An old instance that starts can replace the topology with its own.
func (b privateInbox) RenewTakeover(ctx context.Context, consumer string) error {
	var queue inboxlink.QueueInfo
	b.registry.mu.Lock()
	if e := b.registry.m[consumer]; e != nil {
		queue = e.queue
	}
	b.registry.mu.Unlock()

	store, ok := b.store.(driver.TopologyStore)
	if !ok || queue.TakenOver == "" {
		return nil
	}

	return b.updateTopology(ctx, store, consumer, queue)
}
