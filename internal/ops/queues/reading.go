package queues

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Reading says how the instances of a consumer read its queue on RabbitMQ. It is zero on other brokers.
type Reading struct {
	// StoredRetries says that its retries and redrives wait in the table. The registry may deny that, because a
	// hand-wired instance of the last release has started beside the service.
	StoredRetries bool
	// KeyLanes says that the broker counts at most one instance as a consumer, because the others stand by.
	KeyLanes bool
}

// Readings finds the Reading of the consumers in one inbox. It asks once for each service.
type Readings struct {
	box  *inbox.Inbox
	live map[string]releases.Live // by service
}

// NewReadings reads nothing yet.
func NewReadings(box *inbox.Inbox) Readings { return Readings{box, make(map[string]releases.Live)} }

// Of returns the Reading of a consumer that belongs to service.
func (r Readings) Of(ctx context.Context, s dlq.Status, service string) (Reading, error) {
	if !TraitsOf(s).VirtualHosts {
		return Reading{}, nil
	}

	live, asked := r.live[service]
	if !asked {
		var err error
		live, err = releases.ReadLive(ctx, inboxlink.Of(r.box).Store, service)
		if err != nil {
			return Reading{}, err
		}
		r.live[service] = live
	}

	found := live.Reading(bare(s.Queue))

	return Reading{
		StoredRetries: found.StoredRetries || TraitsOf(s).DatabaseQueues,
		KeyLanes:      found.KeyLanes,
	}, nil
}

// TableBrokers returns the names under which table sekali_queued can have the rows of a registered queue. The registry
// writes a broker without a name, such as service.InProcess, as it writes the virtual host "/".
func TableBrokers(host string) []string {
	if host == "/" {
		return []string{host, ""}
	}

	return []string{host}
}
