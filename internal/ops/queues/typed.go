package queues

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// NextQueue returns the registry's name for the queue that an operator has typed as a consumer's next one.
//
// The registry writes a queue of RabbitMQ's host "/" without its host. But an operator who types "stock.v2" for the
// consumer of "/shop/stock" means "/shop/stock.v2", and has to write "/%2F/stock.v2" for the host "/". Other brokers
// have no virtual hosts. There, a bare name is a move to RabbitMQ, and leavesBroker says so.
func NextQueue(ctx context.Context, box *inbox.Inbox, c inbox.Consumer, typed string) (queue string, leavesBroker bool, err error) {
	if id := wire.ParseQueueID(typed); id.Name != typed {
		return id.String(), false, nil
	}

	own := wire.ParseQueueID(c.Queue).Host
	if own == "/" {
		return typed, false, nil
	}
	if own == wire.Application { // the consumer leaves its application
		return typed, false, nil
	}

	topologies, err := private.Of(box).Topologies(ctx)
	if err != nil {
		return "", false, err
	}
	if hasScheme(c.Queue) || !traits.Recorded(topologies[c.Name]).VirtualHosts {
		return typed, true, nil
	}

	return wire.QueueName(own, typed), false, nil
}

func hasScheme(registered string) bool {
	broker := wire.ParseQueueID(registered).Host
	return traits.Presume(broker).Scheme != ""
}
