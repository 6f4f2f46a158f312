package mill

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/compat/watermillcheck"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/outlet"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// defaultName is the publisher of the messages that name none, if the application has several.
const defaultName = "default"

// PublishEach implements broker.Publisher for the relay. After a failure, the later messages of the topic wait.
func (p *Publishers) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		switch {
		case i > 0 && letter.HoldsTopic(errs[i-1]):
			errs[i] = errs[i-1]
		case ctx.Err() != nil:
			errs[i] = fmt.Errorf("%w: %w", letter.ErrNotBegun, context.Cause(ctx))
		default:
			errs[i] = p.send(ctx, topic, msg)
		}
	}

	return errs
}

func (p *Publishers) send(ctx context.Context, topic string, stored *message.Message) error {
	out, err := p.outletOf(stored)
	if err != nil {
		return err
	}

	err = sendThrough(ctx, out, topic, stored)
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
	name := stored.Metadata[wire.HeaderSendPublisher]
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

	msg := copyid.Plain(stored).Copy()
	delete(msg.Metadata, wire.HeaderSendPublisher)
	msg.SetContext(txn.WithAllowPool(sending)) // a target may decorate another of these publishers

	return out.Send(ctx, func(target message.Publisher) error { return target.Publish(topic, msg) })
}
