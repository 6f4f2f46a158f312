package mill

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/internal/outlet"
)

// defaultName is the publisher of the messages that name none, if the application has several.
const defaultName = "default"

// PublishEach implements broker.Publisher.
func (p *Publishers) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return p.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

// PublishTopics implements broker.TopicsPublisher for the relay. After a failure, the later messages of the topic wait.
func (p *Publishers) PublishTopics(ctx context.Context, topics []string, stored []*message.Message) []error {
	if lanes := p.lanesOf(ctx, topics, stored); len(lanes) > 1 {
		return p.sendLanes(ctx, lanes, topics, stored)
	}

	return port.InParts(ctx, topics, stored, p.sendPart)
}

// sendPart sends the first messages through their pipeline, or else only the first message.
func (p *Publishers) sendPart(ctx context.Context, topics []string, stored []*message.Message) []error {
	out, n := p.pipelined(stored)
	if n == 0 {
		return []error{p.send(ctx, topics[0], stored[0])}
	}

	msgs := make([]*message.Message, n)
	for i := range msgs {
		msgs[i] = outgoing(ctx, stored[i])
	}
	errs := out.SendAll(ctx, topics[:n], msgs)
	for i, err := range errs {
		errs[i] = p.classify(ctx, out, err)
	}

	return errs
}

// pipelined counts the first messages that share an outlet with a pipeline.
func (p *Publishers) pipelined(stored []*message.Message) (out *outlet.Outlet, n int) {
	for _, msg := range stored {
		its, err := p.outletOf(msg)
		if err != nil || !its.Pipelines() || n > 0 && its != out {
			break
		}
		out = its
		n++
	}

	return out, n
}

func (p *Publishers) send(ctx context.Context, topic string, stored *message.Message) error {
	out, err := p.outletOf(stored)
	if err != nil {
		return err
	}

	return p.classify(ctx, out, sendThrough(ctx, out, topic, stored))
}

// classify marks the result of a publish for the relay.
func (p *Publishers) classify(ctx context.Context, out *outlet.Outlet, err error) error {
	switch {
	case err == nil, broker.ResultOf(err) == broker.Refused, inbox.ClassOf(err) == driver.Permanent:
		return err
	case ctx.Err() != nil, broker.ResultOf(err) == broker.NotSent, watermillcheck.IsOutage(err):
		return letter.HoldsTopicError{Err: err}
	}

	return letter.HoldsTopicError{Err: &port.UnclassifiedError{Err: err, SamePublisher: func(other *message.Message) bool {
		its, _ := p.outletOf(other)
		return its == out
	}}}
}

// outletOf finds the publisher of a stored message. Its error does not hold the topic for other publishers.
func (p *Publishers) outletOf(stored *message.Message) (*outlet.Outlet, error) {
	return p.outletNamed(stored.Metadata[wire.HeaderSendPublisher])
}

func (p *Publishers) outletNamed(name string) (*outlet.Outlet, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()

	named := p.byName[name]
	fallback := p.byName[defaultName]

	switch {
	case name != "" && named == nil:
		return nil, fmt.Errorf("%w %q: add app.Publisher(%[2]q, publisher)", port.ErrNoPublisher, name)
	case named != nil && named.outlet != nil:
		return named.outlet, nil
	case len(p.distinct) == 1:
		return p.distinct[0].outlet, nil
	case fallback != nil && fallback.outlet != nil:
		return fallback.outlet, nil
	}

	return nil, fmt.Errorf("%w for messages that name none: add app.Publisher(%q, publisher)", port.ErrNoPublisher, defaultName)
}

func sendThrough(ctx context.Context, out *outlet.Outlet, topic string, stored *message.Message) (err error) {
	// The context of a sent message does not end, because GoChannel can pass it on to its subscribers.
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			cancel()
		}
	}()

	send := &hosted.Send{Context: sending}
	msg := outgoing(send, stored)
	err = out.Send(ctx, func(target message.Publisher) error { return target.Publish(topic, msg) })

	return cmp.Or(err, send.End())
}

// outgoing returns the copy of a stored message that the application's code gets.
func outgoing(ctx context.Context, stored *message.Message) *message.Message {
	msg := copyid.Plain(stored).Copy()
	delete(msg.Metadata, wire.HeaderSendPublisher)
	msg.SetContext(txn.WithAllowPool(ctx)) // a target may decorate another of these publishers

	return msg
}
