package mill

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/compat/watermillcheck"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Publishers has an application's publishers by their names, which are stored in the outbox with their messages.
// All are added before the relay starts.
type Publishers struct {
	outbox message.Publisher
	logger *slog.Logger
	byName map[string]*outboxed
}

func newPublishers(outbox message.Publisher, logger *slog.Logger) *Publishers {
	return &Publishers{outbox: outbox, logger: logger, byName: make(map[string]*outboxed)}
}

// Add puts the outbox before target. The result is not nil after an error.
func (p *Publishers) Add(name string, target message.Publisher) (message.Publisher, error) {
	o := &outboxed{all: p, target: target}
	return o, p.register(name, o)
}

func (p *Publishers) register(name string, o *outboxed) error {
	if name == "" || p.byName[name] != nil {
		return fmt.Errorf("publisher %q: give each publisher a name of its own", name)
	}
	if o.target == nil {
		return fmt.Errorf("publisher %q is nil", name)
	}

	o.name = name
	p.byName[name] = o

	return nil
}

// wrap puts the outbox before the publisher of a handler, unless it is there already. adopt names the result.
func (p *Publishers) wrap(target message.Publisher) *outboxed {
	if o, ok := target.(*outboxed); ok && o.all == p {
		return o
	}

	return &outboxed{all: p, target: target}
}

// adopt names the publisher of a consumer's next handler, unless the application has named it.
func (p *Publishers) adopt(c *Consumer, h *Handler) error {
	switch {
	case !h.publishes() || h.outboxed.name != "":
		return nil
	case len(c.Handlers) == 0:
		return p.register("handler "+c.Name, h.outboxed)
	default:
		return p.register("handler "+c.Name+" "+h.Name, h.outboxed)
	}
}

func (h *Handler) publishes() bool {
	return h.outboxed.target != nil && watermillcheck.Publisher(h.names) != ""
}

func (p *Publishers) close() error {
	var errs []error
	for _, o := range p.byName {
		errs = append(errs, o.target.Close())
	}

	return errors.Join(errs...)
}

// outboxed writes to the outbox what the relay later passes to target.
type outboxed struct {
	all    *Publishers
	name   string
	target message.Publisher
}

// Publish implements message.Publisher.
func (o *outboxed) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}

	switch scope := txn.ScopeOf(msgs[0].Context()); {
	case scope.Tx != nil || scope.Later != nil:
		return o.store(topic, msgs)
	case scope.AllowPool:
		return o.target.Publish(topic, msgs...)
	}

	return join.RefuseWrite(o.all.logger, "App.Publisher", driver.ConfigErrorf("publish", "the context of the message to %q "+
		"has no transaction: in a handler, pass msg.Context() to the bus or to SetContext; elsewhere, use app.InTx, "+
		"or service.AllowPool(ctx) to send at once", topic))
}

func (o *outboxed) store(topic string, msgs []*message.Message) error {
	named := make([]*message.Message, len(msgs))
	for i, msg := range msgs {
		named[i] = msg.CopyWithContext()
		named[i].Metadata.Set(wire.HeaderSendPublisher, o.name)
	}

	return o.all.outbox.Publish(topic, named...)
}

// Close implements message.Publisher. The target stays open for the relay, until the service is closed.
func (*outboxed) Close() error { return nil }
