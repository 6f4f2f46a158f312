// Package port adapts a broker.Broker to the interfaces that the stack, the relay and package dlq take.
package port

import (
	"cmp"
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type serviceKey struct{}

// WithService names the service that runs a relay. The name is in the context, because a user's Outbox or wrapper
// must get the target as it is.
func WithService(ctx context.Context, service string) context.Context {
	return context.WithValue(ctx, serviceKey{}, service)
}

// ServiceOf returns the name of WithService, or "".
func ServiceOf(ctx context.Context) string {
	service, _ := ctx.Value(serviceKey{}).(string)
	return service
}

// SendsRetries reports whether the target of a relay tells queues from topics. ctx shows the relay of a service.
func SendsRetries(ctx context.Context, target broker.Publisher) bool {
	_, ours := target.(relayed)
	_, named := stack.PublisherAs[broker.VirtualHoster](target)

	return ours || named || ctx.Value(serviceKey{}) != nil
}

// Topics returns the target of a relay. With a registry, retries follow their consumer to a new queue.
func Topics(b broker.Broker, registry *inbox.Inbox) broker.Publisher {
	topics, set := b.ToTopics(), TraitsOf(b)
	target := relayed{topics: topics, queues: b.ToQueues(), can: CapabilitiesOf(b), broker: b.Name(), registry: registry}
	target.log = set.Log

	if set.VirtualHosts && set.DatabaseQueues {
		return storingRetries{target}
	}
	if own := hosted(b, topics, broker.Broker.ToTopics); own != nil {
		return own
	}
	if name := b.Name(); name != "" {
		locker, _ := broker.As[BindingLocker](b)
		return Named{Publisher: target, Name: name, Publishers: publishersOf(b), locker: locker}
	}

	return target
}

// storingRetries sends events to RabbitMQ, and retries to the table. It keeps the optional interfaces of the events' publisher.
type storingRetries struct{ relayed }

// Unwrap implements broker.PublisherWrapper.
func (s storingRetries) Unwrap() broker.Publisher { return s.topics }

// Queues returns the publisher for retries, dead letters and redrives.
func Queues(b broker.Broker) broker.Publisher { return SelectedQueues(b, "", "") }

// SelectedQueues is Queues for the stack of one consumer, which records its selector and the lane rule of its queue.
func SelectedQueues(b broker.Broker, queue, selector string) broker.Publisher {
	to := b.ToQueues()
	if own := hosted(b, to, broker.Broker.ToQueues); own != nil {
		return own
	}
	if name := b.Name(); name != "" {
		return namedQueues{queues{to, b, queue, selector}}
	}

	return queues{to, b, queue, selector}
}

// Unnamed is stored in the place of an empty Name.
const Unnamed = "(unnamed)"

// Label returns the words for a broker in a sentence for operators. They cannot connect to a broker without a name,
// such as the in-process broker.
func Label(name string) string {
	if name == Unnamed {
		return "the service's own broker"
	}

	return fmt.Sprintf("broker %q", name)
}

// queues publishes to the queues of another broker than RabbitMQ, or to those in the table.
type queues struct {
	broker.Publisher

	broker   broker.Broker
	queue    string // empty unless it serves one consumer
	selector string
}

// Selector implements settle.Describer.
func (q queues) Selector() string { return q.selector }

// Describe implements settle.Describer.
func (q queues) Describe(queue string) (name string, deadLetterQueues []string) {
	if q.Traits().VirtualHosts { // RabbitMQ is recorded without a name
		return "", q.broker.DeadLetterQueues(queue)
	}

	return q.name(), q.broker.DeadLetterQueues(queue)
}

// Traits implements settle.Describer.
func (q queues) Traits() traits.Set {
	set := TraitsOf(q.broker)
	if table, ok := broker.As[LaneRuler](q.broker); ok && q.queue != "" {
		set.LaneRule = table.LaneRule(q.queue)
	}

	return set
}

func (q queues) name() string { return cmp.Or(q.broker.Name(), Unnamed) }

type namedQueues struct{ queues }

// VirtualHost implements broker.VirtualHoster, as Named does.
func (q namedQueues) VirtualHost() string { return q.broker.Name() }

// BrokerOf returns the name of the broker of a Service, or of a publisher from Queues. It is "" for RabbitMQ's own
// queues, and for publishers of other origin.
func BrokerOf(p broker.Publisher) string {
	switch p := p.(type) {
	case Service:
		return p.Broker
	case queues:
		return p.name()
	case namedQueues:
		return p.name()
	}

	return ""
}

// VirtualHostOf returns the virtual host or the broker's name that a publisher declares, also behind wrappers, or "".
func VirtualHostOf(p broker.Publisher) string {
	if hoster, ok := stack.PublisherAs[broker.VirtualHoster](p); ok {
		return hoster.VirtualHost()
	}

	return ""
}

// routesItself reports whether a publisher needs no adapter: it names its virtual host, and routes retries itself.
func routesItself(p broker.Publisher) bool {
	_, ok := p.(broker.VirtualHoster)
	return ok
}

// hosted returns a publisher of b that needs no adapter, or nil. get is ToTopics or ToQueues, and p its result for b.
func hosted(b broker.Broker, p broker.Publisher, get func(broker.Broker) broker.Publisher) broker.Publisher {
	_, wraps := b.(broker.Wrapper)
	switch {
	case routesItself(p):
		return p
	case wraps && TraitsOf(b).CopiesPassRabbitMQ():
		return decorated{Publisher: p, inner: get(innermost(b))}
	}

	return nil
}

// decorated sends through the publisher of a broker's wrapper, and keeps the optional interfaces of the transport's.
type decorated struct {
	broker.Publisher

	inner broker.Publisher
}

// Unwrap implements broker.PublisherWrapper.
func (d decorated) Unwrap() broker.Publisher { return d.inner }

// Named is the target of a relay on another broker than RabbitMQ.
type Named struct {
	broker.Publisher

	Name       string
	Publishers relaylease.Publishers

	locker BindingLocker // may be nil
}

// TryLockBindings implements BindingLocker.
func (n Named) TryLockBindings(ctx context.Context) (unlock func(), ok bool) {
	return TryLockBindings(ctx, n.locker)
}

// VirtualHost implements broker.VirtualHoster: the broker's name is stored in the place of a virtual host.
func (n Named) VirtualHost() string { return n.Name }

// PublishTopics implements broker.TopicsPublisher.
func (n Named) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return PublishPage(ctx, n.Publisher, topics, msgs)
}
