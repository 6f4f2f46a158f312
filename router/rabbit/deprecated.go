package rabbit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/settle"
)

// These names of the release with storage format 1 were removed. Each arrow points to the replacement.
//
//   - DelayerConfig -> NewDelayer(publisher, steps)
//   - RetryQueue of Topology, CheckConfig and DelayerConfig -> create queues with the names of rabbit.RetryQueue, and let
//     the old ones drain
//   - Topology.PolicyOwned -> no Topology: operators declare the queues
//   - Logger of ConnectionConfig, PublisherConfig and SubscriberConfig -> one *slog.Logger in ConnectionConfig
//   - PublisherConfig.MaxBody -> the broker's max_message_size
//   - StateChange.Attempt, Stats.Returned -> none

// ErrNacked is the former name of ErrRefused.
//
// Deprecated: Use ErrRefused.
var ErrNacked = ErrRefused

func (c *ConnectionConfig) forwardDeprecated() error {
	c.Heartbeat = cmp.Or(c.Heartbeat, 10*time.Second)
	c.ReconnectMin = cmp.Or(c.ReconnectMin, reconnectFirst)
	return errors.Join(notNegative("Heartbeat", c.Heartbeat), notNegative("ReconnectMin", c.ReconnectMin))
}

func (c *SubscriberConfig) forwardDeprecated() error {
	c.RequeueDelay = cmp.Or(c.RequeueDelay, c.RequeueMin)
	if c.RequeueMin > 0 {
		c.RequeueMax = cmp.Or(c.RequeueMax, max(5*time.Second, c.RequeueDelay))
	}
	return errors.Join(notNegative("RequeueMin", c.RequeueMin), notNegative("RequeueMax", c.RequeueMax))
}

func (c *HandleConfig) forwardDeprecated(policy *settle.Policy) error {
	c.PublishTimeout = cmp.Or(c.PublishTimeout, lettersTimeout)
	err := notNegative("PublishTimeout", c.PublishTimeout)

	if len(c.Delays) > 0 {
		policy.Delays = c.Delays
		if c.Delayer == nil || slices.Min(c.Delays) <= 0 {
			err = errors.Join(err, fmt.Errorf("Delays is %v: they must be positive, and need a Delayer", c.Delays))
		}
	}
	return err
}

// register calls SubscriberConfig.Register. The context names the virtual host, as that of a message does.
func (s *Subscriber) register(ctx context.Context, queue string) error {
	if s.config.Register == nil {
		return nil
	}
	return s.config.Register(letter.WithDelivery(ctx, &letter.Delivery{VirtualHost: s.conn.vhost, Queue: queue}), queue)
}
