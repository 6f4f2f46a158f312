package artemis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// creditWait is how long a message waits for credit before its address counts as full.
	creditWait = time.Second
	// byteWait is added for each byte of the body, because the library does not tell writing from waiting.
	byteWait = 2 * time.Microsecond
)

// publisher sends events.
type publisher struct{ broker *Broker }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) (errs []error) {
	for len(msgs) > 0 {
		t, n := p.targetOf(topic, msgs[0]), 1
		for n < len(msgs) && p.targetOf(topic, msgs[n]) == t {
			n++
		}

		for _, err := range p.publish(ctx, t, msgs[:n]) {
			if broker.ResultOf(err) == broker.NotSent {
				err = letter.HoldsTopicError{Err: err}
			}
			if t.temporary && errors.Is(err, broker.ErrNoRoute) { // the requester has left, and no one can read its reply
				err = nil
			} else if err != nil {
				err = fmt.Errorf("publish to %q: %w", topic, err)
			}
			errs = append(errs, err)
		}
		msgs = msgs[n:]

		if i := slices.IndexFunc(errs, letter.HoldsTopic); i >= 0 {
			return append(errs, slices.Repeat([]error{letter.HeldBehind(errs[i])}, len(msgs))...)
		}
	}

	return errs
}

func (p publisher) targetOf(topic string, msg *message.Message) target {
	kind := replyKindOf(topic)
	if kind < 0 || msg.Metadata[wire.HeaderReply] != topic {
		d := p.broker.destinationOf(topic)
		declares := !p.broker.config.NoDeclare && msg.Metadata[wire.HeaderConsumerDeclares] != topic

		return target{destination: d, mayCreate: declares && d.routing == anycast}
	}

	switch name := topic[len(replyPrefixes[kind]):]; kind {
	case replyQueue:
		return target{destination: queueNamed(name), isReply: true}
	case replyTopic:
		return target{destination: destination{address: name, routing: multicast}, isReply: true}
	default: // with the routing type anycast, the broker would create a vanished queue again, as a durable one
		return target{destination: destination{address: name}, isReply: true, temporary: true}
	}
}

func (p publisher) publish(ctx context.Context, t target, msgs []*message.Message) []error {
	all := func(err error) []error { return slices.Repeat([]error{err}, len(msgs)) }
	if err := checkName(t.String()); err != nil {
		return all(broker.Refused.Errorf("%w", err))
	}

	c, err := p.broker.shared.Get(ctx)
	if err = cmp.Or(err, context.Cause(ctx)); err != nil {
		return all(broker.NotSent.Errorf("%w", err))
	}
	s, err := c.senderFor(ctx, t)
	if err != nil {
		return all(classify(err, broker.NotSent))
	}

	b := batch{sender: s, errs: all(nil), receipts: make([]*amqp.SendReceipt, len(msgs))}
	written := c.dropAfterGrace(ctx)
	b.sendAll(ctx, p.broker, msgs)
	written()
	for i := range msgs {
		b.await(ctx, i)
	}

	if b.failed == nil {
		c.senders.put(t, s)
	} else {
		detachSoon(s)
	}

	return b.errs
}

// batch sends messages without waiting for the outcome of each.
type batch struct {
	sender   *sender
	errs     []error
	receipts []*amqp.SendReceipt // of the messages whose outcome is not yet in errs
	failed   error               // the first error of the link or the broker
}

// sendAll stops at the first failure. An address that rejects one message as full may take the next, so there a
// message waits for the outcome of its group's previous message.
func (b *batch) sendAll(ctx context.Context, from *Broker, msgs []*message.Message) {
	lastOfGroup := make(map[string]int)
	for i, msg := range msgs {
		m, err := from.outgoing(msg)
		if err != nil {
			b.errs[i] = err
			continue
		}

		if group := m.Properties.GroupID; group != nil && !b.sender.pages {
			if previous, ok := lastOfGroup[*group]; ok {
				b.await(ctx, previous)
			}
			lastOfGroup[*group] = i
		}

		switch {
		case b.failed == nil:
			b.send(ctx, i, m, creditWait+time.Duration(len(msg.Payload))*byteWait)
		case errors.Is(b.failed, broker.ErrFull), errors.Is(b.failed, broker.ErrNoRoute):
			b.errs[i] = b.failed
		default:
			b.errs[i] = broker.NotSent.Errorf("an earlier message failed: %s", b.failed.Error())
		}
	}
}

func (b *batch) send(ctx context.Context, i int, m *amqp.Message, limit time.Duration) {
	if ctx.Err() != nil {
		b.fail(i, context.Cause(ctx))
		return
	}

	limited, cancel := context.WithCancel(context.WithoutCancel(ctx)) // a deadline would also end the connection
	defer cancel()
	defer time.AfterFunc(limit, cancel).Stop()

	receipt, err := b.sender.SendWithReceipt(limited, m, nil)
	if err != nil {
		b.fail(i, cmp.Or(context.Cause(ctx), err))
		return
	}
	b.receipts[i] = &receipt
}

func (b *batch) await(ctx context.Context, i int) {
	if b.receipts[i] == nil {
		return
	}

	state, err := b.receipts[i].Wait(ctx)
	b.receipts[i] = nil
	if rejected, ok := state.(*amqp.StateRejected); ok && rejected.Error != nil {
		err = rejected.Error
	}
	if _, accepted := state.(*amqp.StateAccepted); !accepted {
		b.fail(i, cmp.Or(err, fmt.Errorf("the broker has answered with %T", state)))
	}
}

func (b *batch) fail(i int, err error) {
	b.errs[i] = classify(readable(err), broker.Unknown)
	if brokeConnection(err) && broker.ResultOf(b.errs[i]) == broker.Unknown {
		b.errs[i] = letter.HoldsTopicError{Err: b.errs[i]}
	}
	b.failed = cmp.Or(b.failed, b.errs[i])
}

// brokeConnection tells the end of a connection or session from the broker's answer to one message.
func brokeConnection(err error) bool {
	_, connection := errors.AsType[*amqp.ConnError](err)
	_, session := errors.AsType[*amqp.SessionError](err)
	_, answer := errors.AsType[*amqp.Error](err)

	return connection || session || !answer
}

// classify gives an error its broker.Result.
func classify(err error, otherwise broker.Result) error {
	const recordTooLarge = "AMQ149005"

	switch {
	case broker.ResultOf(err) == broker.Refused:
		return err
	case hasCondition(err, amqp.ErrCondResourceLimitExceeded, amqp.ErrCondTransferLimitExceeded):
		return fmt.Errorf("%w: the address or the broker's disk is full: start its consumers, "+
			"or raise max-size-bytes or max-disk-usage", broker.ErrFull)
	case absent(err):
		return fmt.Errorf("%w: create its queue (%w)", broker.ErrNoRoute, err)
	case forbidden(err):
		return broker.Refused.Errorf("%w: grant that right", err)
	case hasCondition(err, amqp.ErrCondMessageSizeExceeded), mentions(err, recordTooLarge, "Interceptor rejected"):
		return broker.Refused.Errorf("%w", err)
	}

	return otherwise.Errorf("%w", err)
}
