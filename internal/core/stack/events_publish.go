package stack

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The waits between two tries to publish an event.
const (
	firstSendWait   = 50 * time.Millisecond
	longestSendWait = 10 * time.Second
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

	return &afterCommit{Publisher: target, owner: i, name: name}
}

func (i *Idempotent) hasPublishers() bool {
	for range i.publishers.Range {
		return true
	}

	return false
}

// afterCommit holds back the messages of a running handler.
type afterCommit struct {
	message.Publisher

	owner *Idempotent
	name  string
}

// Publish implements message.Publisher.
func (p *afterCommit) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}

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
	if !slices.ContainsFunc(msgs, mayLeaveAtOnce) {
		return driver.ConfigErrorf("publish", "the message to %q was not sent, because it lacks the context of a running "+
			"handler, whose retries would send it again: call SetContext(msg.Context()) on it, and publish before the "+
			"handler returns; in routes and jobs, give it inbox.AllowPool(ctx)", topic)
	}

	return p.Publisher.Publish(topic, msgs...)
}

// mayLeaveAtOnce reports whether a message is known to be no event of a handler that may still fail.
func mayLeaveAtOnce(msg *message.Message) bool {
	_, poisoned := msg.Metadata[watermillcheck.ReasonPoisoned]
	return poisoned || txn.ScopeOf(msg.Context()).AllowPool
}

// keepsReturned reports whether the messages that the handler of ctx returns are stored with its claim.
func (i *Idempotent) keepsReturned(ctx context.Context) bool {
	publisher := watermillcheck.Publisher(ctx)
	return i.events != nil && i.config.Outbox == nil && publisher != "" && publisher != outboxlink.PublisherName
}

// claim runs the handler inside its claim, and returns the events that are due after the commit.
func (i *Idempotent) claim(d *delivery, c *inbox.Claim) (inbox.Outcome, []event, error) {
	if !d.keepsReturned && !i.hasPublishers() {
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
//
// It tries until the message's context ends, and then nacks the message. An error would reach the router's PoisonQueue,
// whose dead letter looks like a failed run, although only its events are missing.
func (i *Idempotent) send(cause *message.Message, events []event) ([]*message.Message, error) {
	ctx := cause.Context()
	var returned []*message.Message
	for _, e := range events {
		if e.Returned {
			msg := e.message(ctx)
			msg.SetContext(txn.WithAllowPool(msg.Context())) // the router's publisher may be an afterCommit
			returned = append(returned, msg)
			continue
		}

		stored, _ := i.publishers.Load(e.Publisher)
		target, ok := stored.(message.Publisher)
		if !ok {
			return nil, driver.ConfigErrorf("publish", "a stored event is for the publisher %q: "+
				"pass that name to Idempotent.Publisher", e.Publisher)
		}

		err := backoff.Retry(ctx, firstSendWait, longestSendWait, func() error {
			err := target.Publish(e.Topic, e.message(ctx))
			if err != nil {
				i.logger.ErrorContext(ctx, "cannot publish a committed event, trying again", "topic", e.Topic, "err", err)
			}
			return err
		})
		if err != nil {
			cause.Nack()
			return nil, nil //nolint:nilerr // see above
		}
	}

	return returned, nil
}
