package artemis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// creditWait is how long a message waits for credit before its address counts as full.
	creditWait = time.Second
	// byteWait is added for each byte of the body, because the library does not tell writing from waiting.
	byteWait = 2 * time.Microsecond
	// outcomeGrace is how long outcomes are still read after the context of their publish has ended.
	outcomeGrace = 100 * time.Millisecond
	// maxTargets limits the links that a publish uses at once.
	maxTargets = 64
)

// publisher sends events.
type publisher struct{ broker *transport }

// PublishEach implements broker.Publisher.
func (p publisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return p.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

// PublishTopics implements broker.TopicsPublisher. All links share one session, so the broker routes the messages
// in their order, also to a wildcard queue.
func (p publisher) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	if errs := letter.RefuseUncommitted(ctx, topics, msgs); errs != nil {
		return errs
	}

	return port.InParts(ctx, topics, msgs, p.sendPart)
}

// sendPart sends the first messages, as long as each topic has one target.
func (p publisher) sendPart(ctx context.Context, topics []string, msgs []*message.Message) []error {
	var batches []*batch
	var transfers []*transfer
	byTopic := make(map[string]*batch)
	for i, topic := range topics {
		t := p.targetOf(topic, msgs[i])
		b := byTopic[topic]
		if b == nil && len(batches) < maxTargets {
			b = &batch{target: t, lastOfGroup: make(map[string]*transfer)}
			byTopic[topic] = b
			batches = append(batches, b)
		}
		if b == nil || b.target != t {
			break
		}
		transfers = append(transfers, &transfer{batch: b, msg: msgs[i]})
	}

	p.publish(ctx, batches, transfers)

	errs := make([]error, len(transfers))
	for i, t := range transfers {
		errs[i] = t.result(topics[i])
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

// publish uses one connection, so no message can overtake one that a broken connection has lost.
func (p publisher) publish(ctx context.Context, batches []*batch, transfers []*transfer) {
	connect := sync.OnceValues(func() (*connection, error) { return p.broker.shared.Get(ctx) })
	for _, b := range batches {
		b.unattached = b.attach(ctx, connect)
	}
	if !slices.ContainsFunc(batches, func(b *batch) bool { return b.sender != nil }) {
		return
	}

	c, _ := connect() // it has succeeded for a batch
	written := c.dropAfterGrace(ctx)
	for _, t := range transfers {
		t.send(ctx, p.broker)
	}
	written()

	// Full addresses may have used up the time, while the outcomes of other topics have arrived.
	waiting, cancel := linger.Context(ctx, outcomeGrace)
	defer cancel()
	for _, t := range transfers {
		t.await(waiting)
	}

	for _, b := range batches {
		switch {
		case b.sender == nil:
		case b.failed == nil:
			c.senders.put(b.target, b.sender)
		default:
			detachSoon(b.sender)
		}
	}
}

// batch is what the messages of one topic share. It stops at its first failure.
type batch struct {
	target      target
	sender      *sender
	unattached  error // why sender is nil
	failed      error // the first error of the link or the broker
	lastOfGroup map[string]*transfer
}

func (b *batch) attach(ctx context.Context, connect func() (*connection, error)) error {
	if err := checkName(b.target.String()); err != nil {
		return broker.Refused.Errorf("%w", err)
	}
	if ctx.Err() != nil {
		return port.NotBegun(ctx)
	}

	c, err := connect()
	if err = cmp.Or(err, context.Cause(ctx)); err != nil {
		return broker.NotSent.Errorf("%w", err)
	}
	b.sender, err = c.senderFor(ctx, b.target)
	if err != nil {
		return classify(err, broker.NotSent)
	}

	return nil
}

// transfer is one message of a batch.
type transfer struct {
	batch   *batch
	msg     *message.Message
	receipt *amqp.SendReceipt // while the outcome is not yet in err
	err     error
}

// send does not wait for the outcome. But an address that rejects one message as full may take the next, so there a
// message waits for the outcome of its group's previous message.
func (t *transfer) send(ctx context.Context, from *transport) {
	b := t.batch
	if b.sender == nil {
		return
	}
	m, err := from.outgoing(t.msg)
	if err != nil {
		t.err = err
		return
	}

	if group := m.Properties.GroupID; group != nil && !b.sender.pages {
		if previous := b.lastOfGroup[*group]; previous != nil {
			previous.await(ctx)
		}
		b.lastOfGroup[*group] = t
	}

	switch {
	case b.failed == nil:
		t.write(ctx, m)
	case errors.Is(b.failed, broker.ErrFull), errors.Is(b.failed, broker.ErrNoRoute):
		t.err = b.failed
	default:
		t.err = broker.NotSent.Errorf("an earlier message failed: %s", b.failed.Error())
	}
}

func (t *transfer) write(ctx context.Context, m *amqp.Message) {
	if ctx.Err() != nil {
		t.err = port.NotBegun(ctx)
		return
	}

	limited, cancel := context.WithCancel(context.WithoutCancel(ctx)) // a deadline would also end the connection
	defer cancel()
	defer time.AfterFunc(creditWait+time.Duration(len(t.msg.Payload))*byteWait, cancel).Stop()

	receipt, err := t.batch.sender.SendWithReceipt(limited, m, nil)
	if err != nil {
		t.fail(cmp.Or(context.Cause(ctx), err))
		return
	}
	t.receipt = &receipt
}

func (t *transfer) await(ctx context.Context) {
	if t.receipt == nil {
		return
	}

	state, err := t.receipt.Wait(ctx)
	t.receipt = nil
	if rejected, ok := state.(*amqp.StateRejected); ok && rejected.Error != nil {
		err = rejected.Error
	}
	if _, accepted := state.(*amqp.StateAccepted); !accepted {
		t.fail(cmp.Or(err, fmt.Errorf("the broker has answered with %T", state)))
	}
}

func (t *transfer) fail(err error) {
	t.err = classify(readable(err), broker.Unknown)
	if brokeConnection(err) && broker.ResultOf(t.err) == broker.Unknown {
		t.err = letter.HoldsTopicError{Err: t.err}
	}
	t.batch.failed = cmp.Or(t.batch.failed, t.err)
}

func (t *transfer) result(topic string) error {
	err := cmp.Or(t.batch.unattached, t.err)
	requesterLeft := t.batch.target.temporary && errors.Is(err, broker.ErrNoRoute) // no one can read the reply
	if err == nil || requesterLeft {
		return nil
	}
	if broker.ResultOf(err) == broker.NotSent {
		err = letter.HoldsTopicError{Err: err}
	}

	return fmt.Errorf("publish to %q: %w", topic, err)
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
