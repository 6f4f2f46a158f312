package stack

import (
	"context"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// pendingKey is the context key under which a run's pendingEvents reach a publisher, which has no other argument.
type pendingKey struct{ owner *Idempotent }

// Publisher is middleware.Idempotent.Publisher.
func (i *Idempotent) Publisher(name string, target message.Publisher) message.Publisher {
	if i.events == nil {
		panic(fmt.Sprintf("publisher %q: events are stored with their claim, so the inbox must be in an SQL database", name))
	}
	if _, taken := i.publishers.LoadOrStore(name, target); taken {
		panic(fmt.Sprintf("publisher %q: the name is taken: share the first result, or choose another name", name))
	}
	i.hasPublishers.Store(true)

	return &afterCommit{Publisher: target, owner: i, name: name}
}

// afterCommit holds back the messages of a running handler.
type afterCommit struct {
	message.Publisher

	owner *Idempotent
	name  string
}

// Publish implements message.Publisher.
func (p *afterCommit) Publish(topic string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		pending, inRun := msg.Context().Value(pendingKey{p.owner}).(*pendingEvents)
		if !inRun {
			continue
		}
		if _, poisoned := msg.Metadata[watermillcheck.ReasonPoisoned]; poisoned && len(msgs) == 1 {
			return p.Publisher.Publish(topic, msg.Copy()) // it must survive the rollback, so it leaves without its context
		}
		txn.From(msg.Context()) // the guard counts this as a write, which a Retry inside the claim must not repeat
		if pending.add(event{Publisher: p.name, Topic: topic}, msgs) {
			return nil
		}
	}

	if errs := letter.RefuseUncommitted(context.Background(), slices.Repeat([]string{topic}, len(msgs)), msgs); errs != nil {
		return errs[0]
	}

	return p.Publisher.Publish(topic, msgs...)
}

// keepsReturned reports whether the messages that the handler of ctx returns are stored with its claim.
func (i *Idempotent) keepsReturned(ctx context.Context) bool {
	publisher := watermillcheck.Publisher(ctx)
	return i.events != nil && i.config.Outbox == nil && publisher != "" && publisher != outboxlink.PublisherName
}

// claim runs the handler inside its claim, and returns the events that are due after the commit.
func (i *Idempotent) claim(d *delivery, c *inbox.Claim) (inbox.Outcome, []event, error) {
	if !d.keepsReturned && !i.hasPublishers.Load() {
		out, err := i.settler.Once(d.msg.Context(), c, d, d.handle)
		return out, nil, err
	}

	var events []event
	out, err := i.settler.Once(d.msg.Context(), c, d, func(ctx context.Context) error {
		events = nil
		d.pending = &pendingEvents{cause: d.msg}
		defer d.pending.close() // also after an error or a panic

		if err := d.handle(context.WithValue(ctx, pendingKey{i}, d.pending)); err != nil {
			return err
		}
		events = d.pending.close()
		if len(events) == 0 || c.Key == "" {
			return nil
		}
		return i.events.save(ctx, *c, events)
	})
	if err == nil && out == inbox.Duplicate {
		events, err = i.events.load(d.msg.Context(), *c)
	}

	return out, events, err
}

// send publishes the events of a committed run, and returns those that are for the router's publisher.
func (i *Idempotent) send(ctx context.Context, events []event) ([]*message.Message, error) {
	var returned []*message.Message
	for _, e := range events {
		if e.Returned {
			returned = append(returned, e.message(ctx))
			continue
		}

		stored, _ := i.publishers.Load(e.Publisher)
		target, ok := stored.(message.Publisher)
		if !ok {
			return nil, driver.ConfigErrorf("publish", "a stored event is for the publisher %q: "+
				"pass that name to Idempotent.Publisher", e.Publisher)
		}
		if err := target.Publish(e.Topic, e.message(ctx)); err != nil {
			return nil, fmt.Errorf("publish to %q after the commit, which the next delivery repeats: %w", e.Topic, err)
		}
	}

	return returned, nil
}
