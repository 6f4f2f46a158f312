package artemis

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

// Declare implements broker.Declarer. A queue without a topic is in the database, and needs nothing.
func (b *transport) Declare(ctx context.Context, topic, queue string) error {
	if topic == "" {
		return nil
	}

	s, err := b.sourceOfTopic(topic)
	if err == nil {
		err = persist(ctx, func() error {
			c, err := b.shared.Get(ctx)
			if err != nil {
				return err
			}
			receiver, _, err := b.attach(ctx, c, s)
			if err == nil {
				detach(receiver)
			}

			return err
		})
	}
	if err != nil {
		return fmt.Errorf("declare %q: %w", queue, err)
	}

	return nil
}

// persist tries until ctx ends, unless that cannot help.
func persist(ctx context.Context, try func() error) error {
	return backoff.Retry(ctx, redial.FirstWait, redial.LongestWait, func() error {
		err := try()
		if needsOperator(err) || errors.Is(err, broker.ErrClosed) {
			return backoff.Permanent(err)
		}
		return err
	})
}

// lookup is the result of ensure.
type lookup struct {
	queues  []queueInfo // of the address, before any creation; none without the right manage
	created bool
}

// attach returns a receiver without credit.
func (b *transport) attach(ctx context.Context, c *connection, s source) (*amqp.Receiver, lookup, error) {
	ctx, cancel := context.WithTimeout(ctx, b.config.Timeout)
	defer cancel()

	found, err := b.ensure(ctx, c.manager, s)
	if err != nil {
		return nil, lookup{}, err
	}

	options := &amqp.ReceiverOptions{
		Credit: -1, SourceCapabilities: s.routing.capabilities(),
		RequestedSenderSettleMode: amqp.SenderSettleModeUnsettled.Ptr(),
	}
	if s.selector != "" {
		options.Filters = []amqp.LinkFilter{amqp.NewSelectorFilter(s.selector)}
	}
	if s.selector != "" && s.routing == "" { // otherwise it would have to equal the filter of a multicast queue
		options.SourceCapabilities = anycast.capabilities()
	}

	receiver, err := withGrace(ctx, func(ctx context.Context) (*amqp.Receiver, error) {
		return c.session.NewReceiver(ctx, s.String(), options)
	})
	switch err = readable(err); {
	case absent(err):
		err = fmt.Errorf("%w (%w)", s.missing(), err)
	case forbidden(err) && s.diedIn != "":
		err = setupErrorf("%w: grant consume on %q, or add dlq=none to the URL", err, s.address)
	case forbidden(err):
		err = setupErrorf("%w: grant consume on %q", err, s.address)
	case hasCondition(err, amqp.ErrCondInvalidField):
		err = setupErrorf("%w: correct the selector %q", err, s.selector)
	case mentions(err, "is not configured for", "Incorrect Routing Type"):
		err = setupErrorf("%w: %s", err, s.otherType())
	}

	return receiver, found, err
}

// ensure looks for the queue before an attach, which would create a queue that the broker may delete again.
func (b *transport) ensure(ctx context.Context, m *manager, s source) (lookup, error) {
	mayCreate := !b.config.NoDeclare && s.topic != "" && s.routing != ""

	queues, err := m.queues(ctx, s.address)
	found := lookup{queues: queues}
	sibling := slices.IndexFunc(queues, func(q queueInfo) bool { return q.Routing == s.routing })
	switch {
	case err != nil, slices.ContainsFunc(queues, s.isQueue):
	case s.topic != "" && s.routing != "" && len(queues) > 0 && sibling < 0:
		err = setupErrorf("the queues of %q are %s: %s", s.address, queues[0].Routing, s.otherType())
	case s.routing == anycast && sibling >= 0: // a second queue would take half of the messages
		err = setupErrorf("the queue of %q has another name: write %q", s.address, s.address+"::"+queues[sibling].Name)
	case !mayCreate:
		err = s.missing()
	default:
		err = b.create(ctx, m, s)
		found.created = err == nil
	}

	switch {
	case !errors.Is(err, errNoManage):
		return found, err
	case mayCreate && s.routing == multicast:
		return lookup{}, setupErrorf("%s; or create the multicast queue %q, and set NoDeclare", err.Error(), s.String())
	}

	return lookup{}, nil
}

func (b *transport) create(ctx context.Context, m *manager, s source) error {
	withBuckets, err := b.wantsBuckets(ctx, m, s)
	if err != nil {
		return err
	}

	return m.createQueue(ctx, s.destination, withBuckets)
}

func (s source) missing() error {
	if s.diedIn != "" {
		return setupErrorf("the queue %q %w: name the broker's dead letter queue in the URL's parameter dlq, or none",
			s.String(), errNoQueue)
	}

	return setupErrorf("the queue %q %w: create it on the broker", s.String(), errNoQueue)
}

// otherType returns the fix for an address that has the other routing type.
func (d destination) otherType() string {
	if d.routing == multicast {
		return fmt.Sprintf("remove PubSub, or name the topic %q", "queue://"+d.address)
	}

	return fmt.Sprintf("set PubSub, or name the topic %q", "topic://"+d.address)
}
