package mill

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/outlet"
)

// eventID is the metadata that identifies an event.
const eventID = "event_id"

// Publishers has an application's publishers by their names, which are stored in the outbox with their messages.
type Publishers struct {
	// Lane is service.Config.SendLane. It may be nil.
	Lane func(topic string, msg *message.Message) string

	outbox message.Publisher
	logger *slog.Logger

	mu       sync.RWMutex // RunHandlers can add a publisher while the relay runs
	byName   map[string]*outboxed
	distinct []*outboxed // the first entry of byName for each target

	connections connections
	refusal     atomic.Pointer[error] // see Refuse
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
	p.mu.Lock()
	defer p.mu.Unlock()

	if name == "" || p.byName[name] != nil && !p.byName[name].ofHandler {
		return fmt.Errorf("publisher %q: give each publisher a name of its own", name)
	}
	if o.target == nil {
		return fmt.Errorf("publisher %q is nil", name)
	}

	o.name = name
	p.byName[name] = o
	p.connect(o)

	return nil
}

// Refuse takes the error of a failed start. From then on, no message bypasses the outbox: the start may have refused its
// publisher, and the handlers that would read it have no queues yet.
func (p *Publishers) Refuse(cause error) { p.refusal.Store(&cause) }

// named returns the publishers by their names.
func (p *Publishers) named() map[string]*outboxed {
	p.mu.RLock()
	defer p.mu.RUnlock()

	return maps.Clone(p.byName)
}

// forget takes back the name that adopt has given the publisher of a handler.
func (p *Publishers) forget(h *Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if h.outboxed.ofHandler {
		delete(p.byName, h.outboxed.name)
		h.outboxed.name = ""
	}
}

// connect sets o.outlet. All names of one target share it.
func (p *Publishers) connect(o *outboxed) {
	if same(o.target, p.outbox) {
		return
	}
	for _, other := range slices.Concat(slices.Collect(maps.Values(p.byName)), p.distinct) {
		if other.outlet != nil && same(o.target, other.target) || other != o && same(o.target, other) {
			o.outlet = other.outlet
			return
		}
	}

	o.outlet = outlet.New(o.target)
	p.distinct = append(p.distinct, o)
	p.connections.add(fmt.Sprintf("publisher %q", o.name), watermillcheck.Disconnected(o.target))
}

// same is false for publishers that Go cannot compare.
func same(a, b message.Publisher) bool { return reflect.ValueOf(a).Comparable() && a == b }

// wrap puts the outbox before the publisher of a handler, unless it is there already. adopt names the result.
func (p *Publishers) wrap(target message.Publisher) *outboxed {
	if o, ok := target.(*outboxed); ok && o.all == p {
		return o
	}

	return &outboxed{all: p, target: target}
}

// adopt names the publisher of a consumer's next handler, unless the application has named it.
func (p *Publishers) adopt(c *Consumer, h *Handler) error {
	if !h.publishes() || h.outboxed.name != "" {
		return nil
	}

	name := "handler " + c.Name
	if len(c.Handlers) > 0 {
		name += " " + h.Name
	}
	h.outboxed.ofHandler = true

	return p.register(name, h.outboxed)
}

func (h *Handler) publishes() bool { return watermillcheck.CanPublish(h.outboxed.target) }

// close closes one publisher at a time, because a publisher may decorate another.
func (p *Publishers) close(withoutClaim []*Handler) error {
	for _, h := range withoutClaim {
		if h.publishes() && h.outboxed.name == "" {
			p.connect(h.outboxed)
		}
	}

	var errs []error
	for _, o := range p.distinct {
		if err := o.outlet.Close(); err != nil {
			errs = append(errs, fmt.Errorf("close publisher %q: %w", o.name, err))
		}
	}

	return errors.Join(errs...)
}

// outboxed writes to the outbox what the relay later passes to target.
type outboxed struct {
	all  *Publishers
	name string
	// ofHandler says that adopt has named it. A handler that is stopped and added again replaces its publisher.
	ofHandler bool

	target message.Publisher
	outlet *outlet.Outlet // nil if target is the outbox itself, whose messages go to the default publisher
}

// Publish implements message.Publisher.
func (o *outboxed) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 0 {
		return nil
	}

	switch {
	case slices.ContainsFunc(msgs, hasTransaction): // the outbox refuses all if it is not the first message's transaction
		return o.store(topic, msgs)
	case !slices.ContainsFunc(msgs, needsTransaction):
		return o.sendAtOnce(topic, msgs)
	}

	err := driver.ConfigErrorf("publish", "the message to %q has no transaction: call its SetContext, also inside your own bus. "+
		"In a handler, pass msg.Context(); elsewhere, use app.InTx, or service.AllowPool(ctx) to send at once", topic)

	return outboxlink.Of(o.all.outbox).Refusals.Refuse(o.all.logger, "App.Publisher", err)
}

// sendAtOnce bypasses the outbox. As the relay does, it drops the events of an optional topic that no queue takes.
func (o *outboxed) sendAtOnce(topic string, msgs []*message.Message) error {
	if cause := o.all.refusal.Load(); cause != nil {
		return driver.ConfigErrorf("publish", "the message to %q was not sent, because Sekali has not started: %w", topic, *cause)
	}
	if !outboxlink.Of(o.all.outbox).Optional.Has(topic) {
		return o.target.Publish(topic, msgs...)
	}

	for _, msg := range msgs { // one error for several messages could hide another failure
		err := o.target.Publish(topic, msg)
		if err != nil && !outboxlink.LacksReader(err) {
			return err
		}
	}

	return nil
}

func hasTransaction(msg *message.Message) bool {
	scope := txn.ScopeOf(msg.Context())
	return scope.Tx != nil || scope.Later != nil
}

// needsTransaction is false for the message of a PoisonQueue, which publishes after the rollback.
func needsTransaction(msg *message.Message) bool {
	ctx := msg.Context()
	isOutsideClaim := ctx.Value(passKey{}) != nil || runsWithoutClaim(msg)
	isPoisoned := isOutsideClaim && msg.Metadata[wire.PoisonReason] != ""

	return !isPoisoned && !txn.ScopeOf(ctx).AllowPool
}

// hasClaim reports whether ctx belongs to a handler, a call, an idempotent request or a job with a key.
func hasClaim(ctx context.Context) bool {
	scope := txn.ScopeOf(ctx)
	if claim, _ := inbox.Current(ctx); claim.Key != "" || scope.Later != nil {
		return true
	}
	if scope.Tx == nil || scope.Tx.Caller == nil {
		return false
	}
	outer, _ := inbox.Current(scope.Tx.Caller)

	return outer.Key != ""
}

func (o *outboxed) store(topic string, msgs []*message.Message) error {
	if msgs[0].Context().Value(asIsKey{}) != nil {
		return o.all.storeAsIs(o.name, topic, msgs...)
	}

	byUUID := !hasClaim(msgs[0].Context()) // a producer may choose a UUID that is the same when it runs again

	named := make([]*message.Message, len(msgs))
	for i, msg := range msgs {
		named[i] = msg.CopyWithContext()
		named[i].Metadata.Set(wire.HeaderSendPublisher, o.name)
		if byUUID && msg.Metadata[eventID] == "" {
			named[i].Metadata.Set(eventID, msg.UUID)
		}
	}

	// The relay has no handler's context, so the delay of delay.WithContext must travel in the metadata.
	delaying, err := delay.NewPublisher(o.all.outbox, delay.PublisherConfig{AllowNoDelay: true})
	if err != nil {
		return err
	}

	return delaying.Publish(topic, named...)
}

// Close implements message.Publisher. The target stays open for the relay, until the service is closed.
func (*outboxed) Close() error { return nil }
