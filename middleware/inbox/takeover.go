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
// So the application leaves the row's queue as it is, and notes that queue in the consumer's topology. The store then reports
// the application's queue to all of Sekali, see TakenOver and StoredTopic of driver.Consumer. Both versions can start and run
// side by side, with the same claims.

// noteTakeover returns q with the queue that the row stores, if an application registers as c and the row stores another queue.
func (b *Inbox) noteTakeover(ctx context.Context, row, c Consumer, q inboxlink.QueueInfo) (inboxlink.QueueInfo, error) {
	q.StoredTopic = ""
	if !wire.OfApplication(c.Queue) || row.Service != c.Service {
		return q, nil
	}
	if wire.OfApplication(row.Queue) {
		q.TakenOver = row.TakenOver
		q.StoredTopic = row.StoredTopic
		return q, nil
	}

	topologies, err := b.listing.Topologies(ctx)
	if err != nil {
		return q, err
	}
	switch t := topologies[row.Name]; {
	case inboxlink.HadOwnQueues(row, t):
		q.TakenOver = row.Queue
	case inboxlink.IsHandWired(row, t), t.StoredTopic == row.Queue: // another instance may have noted it since row was read
		q.StoredTopic = row.Queue
	}

	return q, nil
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
