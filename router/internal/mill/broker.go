package mill

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Name is stored with consumers and dead letters.
const Name = wire.Application

// Broker is the broker.Broker of a Host. Its subscribers get the names of consumers in place of topics.
type Broker struct {
	host *Host
	lane func(msg *message.Message) string

	subscribers connections
	soleReaders port.SoleReaders
	own         *ownQueues
	ended       atomic.Pointer[Handler] // a handler whose subscriber has closed its channel
}

// NewBroker returns a broker that can subscribe once the host has started. lane may be nil.
func NewBroker(host *Host, lane func(msg *message.Message) string) *Broker {
	return &Broker{host: host, lane: lane, own: newOwnQueues()}
}

// Name implements broker.Broker.
func (*Broker) Name() string { return Name }

// Queue implements broker.Broker.
func (*Broker) Queue(consumer string) string { return consumer }

// TopicsOf implements port.TopicNamer.
func (b *Broker) TopicsOf(consumer string) []string { return b.host.Consumer(consumer).Topics() }

// DeadLetterQueues implements broker.Broker.
func (*Broker) DeadLetterQueues(queue string) []string { return []string{queue + portable.DeadLetters} }

// ToTopics implements broker.Broker.
func (b *Broker) ToTopics() broker.Publisher { return b.host.Publishers }

// TryLockBindings implements port.BindingLocker. It uses the first publisher that has a lock, because two publishers to one
// broker would wait for each other.
func (b *Broker) TryLockBindings(ctx context.Context) (unlock func(), ok bool) {
	publishers := b.host.Publishers.named()
	for _, name := range slices.Sorted(maps.Keys(publishers)) {
		if publishers[name].outlet == nil {
			continue
		}
		if locker, has := publishers[name].outlet.BindingLocker(); has {
			return locker.TryLockBindings(ctx)
		}
	}

	return func() {}, true
}

// PublisherNames implements port.PublisherNamer. The name "" stands for the messages that name no publisher.
func (b *Broker) PublisherNames() []string {
	all := b.host.Publishers
	names := slices.AppendSeq([]string{""}, maps.Keys(all.named()))

	return slices.DeleteFunc(names, func(name string) bool {
		_, err := all.outletNamed(name)
		return err != nil
	})
}

// ToQueues implements broker.Broker.
func (*Broker) ToQueues() broker.Publisher { return portable.NoQueues{Product: "Watermill"} }

// Capabilities implements broker.Capable.
func (*Broker) Capabilities() broker.Capabilities {
	return broker.Capabilities{DatabaseQueues: true, LaneMetadata: wire.HeaderLane}
}

// Ready implements broker.Broker. The connection of a stock Pub/Sub does not count.
func (b *Broker) Ready() error {
	if h := b.ended.Load(); h != nil {
		return h.failure()
	}

	return b.own.ready()
}

// Close closes the publishers, and lets an attached router end.
func (b *Broker) Close() error {
	if b.host.IsAttached() {
		b.host.life.closed.send()
	}

	return b.host.Publishers.close(b.host.everyInstance)
}
