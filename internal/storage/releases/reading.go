package releases

import (
	"context"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// These subjects name no messages. They say how a release reads the queue, and have NoShape.
const (
	// StoredRetries says that the release also runs the queue's rows in table sekali_queued. Every service does, but
	// the tools of 44de440e ask for it.
	StoredRetries Subject = "stored retries"
	// KeyLanes says that only one instance at a time consumes from the queue.
	KeyLanes Subject = "key lanes"
)

// Reading says how the running instances of a service read a queue of RabbitMQ. The registry of consumers cannot tell,
// because it has the settings of the latest start, and that deploy may have been aborted.
type Reading struct {
	// StoredRetries and KeyLanes say that at least one running instance has that subject.
	StoredRetries, KeyLanes bool
}

// Live is the releases of one service that send heartbeats.
type Live []other

// ReadLive takes the store of an inbox. The result is empty if that keeps no releases.
func ReadLive(ctx context.Context, store any, service string) (Live, error) {
	keeper, ok := store.(history.Store)
	if !ok {
		return nil, nil
	}

	const noDigest = "-" // "" would leave out the releases that store no handlers
	seen, err := keeper.Releases(ctx, service, noDigest)

	var live Live
	for _, o := range decode(seen) {
		if o.sendsHeartbeats() {
			live = append(live, o)
		}
	}

	return live, err
}

// Reading takes the name that the queue has on its broker.
func (l Live) Reading(queue string) Reading {
	var r Reading
	for _, o := range l {
		r.StoredRetries = r.StoredRetries || o.Queues[queue][StoredRetries] != ""
		r.KeyLanes = r.KeyLanes || o.Queues[queue][KeyLanes] != ""
	}

	return r
}
