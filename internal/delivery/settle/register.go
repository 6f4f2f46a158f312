package settle

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// firstDefaultKey was inbox.DefaultKey in schema version 1.
var firstDefaultKey, _ = inbox.ParseKey("header:event_id, message-id")

// Register registers a consumer with the key rule of the configuration. The rule of an ordered one follows in Bind.
func (s *Settler) Register(ctx context.Context, c inbox.Consumer, q inboxlink.QueueInfo) error {
	link := s.config.Recovery
	q.Derives = link.On()
	if err := link.Register(ctx, s.config.Inbox, c.Name, func() error { return s.registerKeyRule(ctx, c, q) }); err != nil {
		return err
	}
	if err := s.followPhase(ctx, c.Name); err != nil || s.config.Ordered {
		return err
	}
	return private.Of(s.config.Inbox).RegisterOrder(ctx, c.Name, "")
}

// Subscribe records the topic of a registered consumer for a recovery. With only, its other topics are stale.
func (s *Settler) Subscribe(ctx context.Context, consumer, broker, topic string, only bool) error {
	return s.config.Recovery.Subscribe(ctx, consumer, broker, only, topic)
}

// registerKeyRule lets a consumer on the default rule keep the default that it was registered with: under another one,
// copies would get new keys.
func (s *Settler) registerKeyRule(ctx context.Context, c inbox.Consumer, q inboxlink.QueueInfo) error {
	box := s.config.Inbox

	c.KeyRule = s.config.Key.String()
	refused := private.Of(box).RegisterQueue(ctx, c, q)
	if refused == nil || inbox.ClassOf(refused) != driver.Config || c.KeyRule != inbox.DefaultKey.String() {
		return refused
	}

	row, _, err := box.Consumer(ctx, c.Name)
	if err != nil || row.KeyRule != firstDefaultKey.String() {
		return refused
	}

	c.KeyRule = row.KeyRule
	if err := private.Of(box).RegisterQueue(ctx, c, q); err != nil {
		return err
	}
	s.onFirstDefault.Store(c.Name, true)
	return nil
}

// rule returns the key rule of a consumer that is registered.
func (s *Settler) rule(consumer string) inbox.Key {
	if _, ok := s.onFirstDefault.Load(consumer); ok {
		return firstDefaultKey
	}
	return s.config.Key
}

// Describer is a publisher to the queues of a broker.Broker. It returns the broker's name, which is empty for RabbitMQ, and
// where it has the dead letters of a queue.
type Describer interface {
	Describe(queue string) (broker string, deadLetterQueues []string)
	// Selector returns the consumer's message selector, or "".
	Selector() string
	// Traits returns the traits of the transport.
	Traits() traits.Set
}
