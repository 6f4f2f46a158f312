package artemis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// maxSenders limits the links of a service that makes up its topics.
	maxSenders = 256
	// senderLasts is how long the checks of a link's address count.
	senderLasts = time.Minute
)

// target is where a publish goes.
type target struct {
	destination

	isReply, temporary bool
	mayCreate          bool // the broker may create the queue
}

// sender is a link to a target.
type sender struct {
	*amqp.Sender

	attached time.Time
	// pages reports that the address is known to take every message, however full it is.
	pages bool
}

// senderPool has the links that no publish uses.
type senderPool struct {
	mu   sync.Mutex
	idle map[target]*sender
}

func (p *senderPool) take(t target) *sender {
	p.mu.Lock()
	defer p.mu.Unlock()

	s := p.idle[t]
	if delete(p.idle, t); s != nil && time.Since(s.attached) > senderLasts {
		detachSoon(s)
		return nil
	}

	return s
}

func (p *senderPool) put(t target, s *sender) {
	p.mu.Lock()
	defer p.mu.Unlock()

	switch {
	case p.idle[t] != nil || t.temporary || len(p.idle) == maxSenders:
		detachSoon(s)
	case p.idle == nil:
		p.idle = map[target]*sender{t: s}
	default:
		p.idle[t] = s
	}
}

// senderFor returns a link whose messages reach a queue. Artemis confirms and drops a message that reaches none.
func (c *connection) senderFor(ctx context.Context, t target) (*sender, error) {
	if !t.mayCreate {
		if err := c.checkRoute(ctx, t); err != nil {
			return nil, err
		}
	}
	if s := c.senders.take(t); s != nil {
		return s, nil
	}

	var policy string
	var err error
	if !t.isReply {
		policy, err = c.manager.fullPolicy(ctx, t.address)
	}
	switch {
	case err != nil && !errors.Is(err, errNoManage):
		return nil, err
	case policy == "DROP":
		return nil, fmt.Errorf("%w: when this address is full, Artemis confirms events and drops them: "+
			"change its address-full-policy or page-full-policy from DROP", broker.ErrFull)
	}

	link, err := c.attachSender(ctx, t)
	if err != nil {
		return nil, err
	}

	return &sender{Sender: link, attached: time.Now(), pages: policy == "PAGE"}, nil
}

// attachSender checks the route around an attach that may create the queue.
func (c *connection) attachSender(ctx context.Context, t target) (*amqp.Sender, error) {
	if t.mayCreate {
		if err := c.checkRoute(ctx, t); err != nil {
			return nil, err
		}
	}

	link, err := withGrace(ctx, func(ctx context.Context) (*amqp.Sender, error) {
		return c.session.NewSender(ctx, t.String(), &amqp.SenderOptions{
			SettlementMode: amqp.SenderSettleModeUnsettled.Ptr(), TargetCapabilities: t.routing.capabilities(),
		})
	})
	if err != nil || !t.mayCreate {
		c.checkSession(err)
		return link, readable(err)
	}

	t.mayCreate = false // the broker has created no queue if another address has a queue of this name
	if err := c.checkRoute(ctx, t); err != nil {
		detachSoon(link)
		return nil, err
	}

	return link, nil
}

// checkRoute returns broker.ErrNoRoute unless a queue takes the target's messages, or the broker may create one.
func (c *connection) checkRoute(ctx context.Context, t target) error {
	queues, err := c.manager.queues(ctx, t.address)
	takes := func(q queueInfo) bool { return t.temporary || q.Routing == t.routing || t.isQueue(q) }
	switch {
	case errors.Is(err, errNoManage) && t.routing == multicast:
		return fmt.Errorf("%w: %w", letter.ErrRouteUnknown, err)
	case errors.Is(err, errNoManage): // the broker itself refuses a message for a missing queue
		return nil
	case err != nil, slices.ContainsFunc(queues, takes), t.mayCreate && len(queues) == 0:
		return err
	case t.routing == "" && !t.temporary:
		return fmt.Errorf("%w: create the queue %q", broker.ErrNoRoute, t.String())
	case len(queues) > 0:
		return fmt.Errorf("%w: the queues of %q are %s: %s", broker.ErrNoRoute, t.address, queues[0].Routing, t.otherType())
	}

	others, err := c.manager.bindings(ctx, t.address)
	if err != nil || len(others) > 0 {
		return err
	}

	return fmt.Errorf("%w: start a service that reads it, or create a queue on the address %q",
		broker.ErrNoRoute, t.address)
}
