package mill

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/hosted"
)

var (
	_ broker.Counter       = (*Broker)(nil)
	_ port.ConsumerSetter  = (*Broker)(nil)
	_ port.UncountedLister = (*Broker)(nil)
	_ port.KeyLaner        = (*Broker)(nil)
)

// ownQueues has what the service and Sekali's own subscribers know of each other. Its maps are keyed by consumer.
type ownQueues struct {
	mu         sync.Mutex
	consumers  map[string]inbound.Consumer
	keyLanes   map[string]port.KeyLanes
	subscribed map[string][]*Handler // their field queues does not change any more
}

func newOwnQueues() *ownQueues {
	return &ownQueues{
		consumers: make(map[string]inbound.Consumer), keyLanes: make(map[string]port.KeyLanes),
		subscribed: make(map[string][]*Handler),
	}
}

// SetConsumer implements port.ConsumerSetter.
func (b *Broker) SetConsumer(name string, consumer inbound.Consumer) {
	b.own.mu.Lock()
	defer b.own.mu.Unlock()
	b.own.consumers[name] = consumer
}

// SetKeyLanes implements port.KeyLaner. The consumer's handlers need Sekali's subscriber.
func (b *Broker) SetKeyLanes(consumer string, lanes port.KeyLanes) {
	b.own.mu.Lock()
	defer b.own.mu.Unlock()
	b.own.keyLanes[consumer] = lanes
}

// settingsOf also returns the func that names the lanes of a consumer, or nil.
func (b *Broker) settingsOf(consumer string, c broker.SubscriberConfig) (hosted.Settings, func(*message.Message) string) {
	b.own.mu.Lock()
	defer b.own.mu.Unlock()

	settings := hosted.Settings{SubscriberConfig: c, Consumer: b.own.consumers[consumer]}
	laneOf := b.lane
	if keys, ok := b.own.keyLanes[consumer]; ok {
		laneOf = keys.Of
		settings.Turn = keys.Turn
	}
	settings.Lanes = laneOf != nil || c.OrderBy != nil

	return settings, laneOf
}

func (o *ownQueues) add(consumer string, handlers []*Handler) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.subscribed[consumer] = handlers
}

// of returns a consumer's queues by ID. It returns none if one of its handlers has a stock subscriber.
func (o *ownQueues) of(consumer string) map[string]hosted.Queue {
	o.mu.Lock()
	defer o.mu.Unlock()

	queues := make(map[string]hosted.Queue)
	for _, h := range o.subscribed[consumer] {
		if len(h.queues) == 0 {
			return nil
		}
		for _, q := range h.queues {
			queues[q.ID] = q
		}
	}

	return queues
}

// ready returns only the first error, because a lost broker gives every subscriber the same one.
func (o *ownQueues) ready() error {
	o.mu.Lock()
	defer o.mu.Unlock()

	for _, consumer := range slices.Sorted(maps.Keys(o.subscribed)) {
		for _, h := range o.subscribed[consumer] {
			for _, q := range h.queues {
				if err := q.Ready(); err != nil {
					return err
				}
			}
		}
	}

	return nil
}

// Count implements broker.Counter for the consumers that run here on Sekali's own subscribers.
func (b *Broker) Count(ctx context.Context, consumer string) (broker.Count, error) {
	queues := b.own.of(consumer)
	if len(queues) == 0 {
		return broker.Count{}, fmt.Errorf("count queue %q: %w", consumer, errors.ErrUnsupported)
	}

	var sum broker.Count
	for _, q := range queues {
		n, err := q.Count(ctx)
		if err != nil {
			return broker.Count{}, err
		}
		sum.Waiting += n.Waiting
		sum.Consumers = max(sum.Consumers, n.Consumers) // status compares it with the number of instances
		sum.Missing = sum.Missing || n.Missing
	}

	return sum, nil
}

// Uncounted implements port.UncountedLister. It cannot see into the buffers of a stock subscriber.
func (b *Broker) Uncounted(consumer string) (arrivals []time.Time, known bool) {
	b.own.mu.Lock()
	defer b.own.mu.Unlock()

	for _, h := range b.own.subscribed[consumer] {
		if !h.call.HasConnection() {
			return nil, false
		}
		arrivals = append(arrivals, h.call.Unacked()...)
	}

	return arrivals, true
}

// window returns how many messages of a handler may be in its feed.
func (h *Handler) window(concurrency int) int {
	n := max(1, concurrency)
	for _, q := range h.queues {
		n = max(n, q.Window)
	}

	return n
}

func (h *Handler) stopQueues() {
	for _, q := range h.queues {
		q.Stop()
	}
}
