package mill

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// PublishEach implements broker.Publisher for the relay. After a failure, the later messages of the topic wait.
func (p *Publishers) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	ctx = txn.WithAllowPool(ctx) // a target may decorate another of these publishers

	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if i > 0 && letter.HoldsTopic(errs[i-1]) {
			errs[i] = errs[i-1]
		} else {
			errs[i] = p.send(ctx, topic, msg)
		}
	}

	return errs
}

func (p *Publishers) send(ctx context.Context, topic string, stored *message.Message) error {
	name := stored.Metadata[wire.HeaderSendPublisher]
	o := p.byName[name]
	if o == nil { // a newer release may have it
		return fmt.Errorf("%w: this instance has no publisher %q: add it with app.Publisher", broker.ErrNoRoute, name)
	}

	msg := stored.Copy()
	msg.SetContext(ctx)
	delete(msg.Metadata, wire.HeaderSendPublisher)

	err := middleware.Trust(o.target).PublishEach(ctx, topic, msg)[0]
	if err == nil || inbox.ClassOf(err) == driver.Permanent {
		return err
	}

	return letter.HoldsTopicError{Err: err}
}
