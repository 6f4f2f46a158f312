package waiting

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Unlisted returns the consumers whose retries may wait in RabbitMQ's retry queues, where they can only be counted. It
// leaves out a database that does not answer, as a list reports that already.
func Unlisted(ctx context.Context, s *system.System) (consumers []string) {
	for _, d := range s.Databases {
		if d.Inbox == nil {
			continue
		}

		topologies, _ := private.Of(d.Inbox).Topologies(ctx)
		registered, _ := d.Inbox.Consumers(ctx)
		for _, c := range registered {
			host := wire.ParseQueueID(c.Queue).Host
			namesOtherBroker := traits.Presume(host) != traits.Set{}
			if c.Queue != "" && !namesOtherBroker && traits.Recorded(topologies[c.Name]).RetryQueues {
				consumers = append(consumers, c.Name)
			}
		}
	}
	slices.Sort(consumers)

	return slices.Compact(consumers)
}
