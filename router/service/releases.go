package service

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// registerRelease shows the other instances which handlers this one has. Until then, they would give up on a message of
// a new type, so it comes before this instance consumes, and before any transaction in which it may publish.
//
// A failure only warns, because the next heartbeat repeats the write.
func (a *App) registerRelease(ctx context.Context) {
	if a.releases.Registered() || a.transport.NoReleases || txn.From(ctx) != nil {
		return
	}

	if err := a.releases.Register(ctx); err != nil {
		a.config.Logger.WarnContext(ctx, "until the next heartbeat, other releases of the service do not know this "+
			"instance's handlers, and may give up on their messages", "err", err)
	}
}

func (a *App) isDatabaseDown(err error) bool { return private.Of(a.inbox).Class(err) == driver.Down }

// withReading adds how this release reads a queue, which operators must know for each running instance.
func (a *App) withReading(handlers releases.Handlers, o Options) releases.Handlers {
	handlers[releases.StoredRetries] = releases.NoShape
	if o.Lane != "" {
		handlers[releases.KeyLanes] = releases.NoShape
	}

	return handlers
}

// handlersOfRelease describes the queue's handlers for other releases.
func (q *queue) handlersOfRelease() releases.Handlers {
	all := q.declared.handlersOfRelease()
	for _, topic := range q.watermillTopics {
		all[releases.Topic(topic)] = releases.NoShape
	}
	if q.tombstones != nil {
		all[releases.Tombstones] = releases.NoShape
	}

	if !q.typed() {
		all[releases.AnyType] = cmp.Or(q.build, q.handlers[0].shape)
		return all
	}
	for _, h := range q.handlers {
		all[releases.Type(h.Type)] += h.shape // a routing key can have several handlers
	}
	if q.shared {
		q.addBindings(all)
	}
	if h := q.find(""); h != nil {
		all[releases.Type("")] = h.shape
	}

	return all
}

// addBindings adds the subjects under which a release without a binding looks for it. That release knows only the routing
// key of a message, so it finds a pattern only as a handler that may take any type.
func (q *queue) addBindings(all releases.Handlers) {
	for _, h := range q.handlers {
		all[releases.Exchange(h.binding.Exchange)] += h.binding.Key + " "
		if h.isPattern {
			all[releases.AnyType] += h.Type + " "
			continue
		}
		key := releases.Type(h.binding.Key)
		all[key] = cmp.Or(all[key], h.shape)
	}
}

// dispatcher tells package settle which messages a queue has no handler for.
type dispatcher struct {
	*queue

	name     string // of the queue
	releases *releases.Registry
}

var _ settle.Dispatcher = (*dispatcher)(nil)

func (a *App) dispatcherOf(q *queue) *dispatcher {
	return &dispatcher{queue: q, name: a.broker.Queue(q.topic), releases: a.releases}
}

// Lacks implements settle.Dispatcher.
func (d *dispatcher) Lacks(ctx context.Context, m inbox.Message) (settle.Lack, bool) {
	if letter.IsTombstone(m) && !letter.IsEmptyEvent(keyByType{queue: d.queue}, m) {
		return d.lacksForTombstone(m)
	}
	if lack, lacks := d.lacksTopic(ctx); lacks {
		return lack, true
	}
	if d.declared != nil {
		kind, declared := d.declared.typeOf(m)
		if declared {
			return settle.Lack{}, false
		}
		return settle.Lack{Subjects: []releases.Subject{releases.Type(kind)}, Fallback: settle.MaySkip}, true
	}
	if !d.typed() {
		return settle.Lack{}, false
	}

	kind, err := d.typeOf(m)
	if err != nil {
		return settle.Lack{}, false
	}
	if d.find(kind) != nil {
		return d.lacksCloserHandler(m)
	}

	lack := settle.Lack{Subjects: []releases.Subject{releases.Type(kind), releases.AnyType}, Fallback: settle.Refuses}
	if d.ignores(kind, m) {
		lack.Fallback = settle.Skips
		if anyDelivers(d.unbound, arrivalRoute(m)) { // it is skipped even if it has waited for the release before this one
			lack.Fallback = settle.Substitutes
		}
	}

	return lack, true
}

// lacksCloserHandler is for a message that has a handler here. On the shared queue, it may still be meant for a handler
// that only another release has.
func (d *dispatcher) lacksCloserHandler(m inbox.Message) (settle.Lack, bool) {
	if !d.shared {
		return settle.Lack{}, false
	}

	arrived := arrivalRoute(m)
	matches := func(h *handler) bool { return h.matches(arrived) }
	if !slices.ContainsFunc(d.handlers, matches) { // another exchange has passed it on, or another release has bound this one
		return settle.Lack{Subjects: []releases.Subject{releases.Exchange(arrived.Exchange)}, Fallback: settle.Substitutes}, true
	}

	isMeantFor := func(h *handler) bool { return h.match == 0 && h.matches(arrived) || h.binding.Key == arrived.Key }
	if slices.ContainsFunc(d.handlers, isMeantFor) {
		return settle.Lack{}, false
	}

	return settle.Lack{Subjects: []releases.Subject{releases.Type(arrived.Key)}, Fallback: settle.Substitutes}, true
}

// lacksForTombstone also covers an event without data, which looks like a tombstone until its type has a handler.
func (d *dispatcher) lacksForTombstone(m inbox.Message) (settle.Lack, bool) {
	lack := settle.Lack{Subjects: []releases.Subject{releases.Tombstones}, Fallback: settle.Refuses}
	if d.ignoresTombstones {
		lack.Fallback = settle.Skips
	}
	if kind, _ := d.typeOf(m); kind != "" && d.find(kind) == nil {
		lack.Subjects = append(lack.Subjects, releases.Type(kind))
	}

	return lack, d.tombstones == nil
}

// lacksTopic is for the stored messages of a Watermill consumer, such as a retry that another release has stored.
func (d *dispatcher) lacksTopic(ctx context.Context) (settle.Lack, bool) {
	if len(d.watermillTopics) == 0 {
		return settle.Lack{}, false
	}
	delivery, _ := broker.DeliveryOf(ctx)
	topic := cmp.Or(delivery.Route, d.name)
	if slices.Contains(d.watermillTopics, topic) {
		return settle.Lack{}, false
	}

	lack := settle.Lack{Subjects: []releases.Subject{releases.Topic(topic)}, Fallback: settle.Refuses}
	if len(d.watermillTopics) == 1 { // see mill.Consumer.HandlerOf
		lack.Fallback = settle.Substitutes
	}

	return lack, true
}

// Misread implements settle.Dispatcher. A missing key counts, because a key func finds none in a field that was renamed.
func (d *dispatcher) Misread(m inbox.Message, err error) []releases.Subject {
	if d.declared != nil {
		return d.declared.misread(m)
	}
	if _, undecodable := errors.AsType[*decodeError](err); !undecodable && !errors.Is(err, inbox.ErrNoKey) {
		return nil
	}

	kind, _ := d.typeOf(m)
	subjects := []releases.Subject{releases.Type(kind), releases.AnyType}
	if d.shared {
		handlers, _ := d.handlersByRoute(m)
		for _, h := range handlers {
			subjects = append(subjects, releases.Type(h.Type))
		}
	}

	return subjects
}

// Find implements settle.Dispatcher.
func (d *dispatcher) Find(ctx context.Context, subjects []releases.Subject) (releases.Presence, error) {
	return d.releases.Find(ctx, d.name, subjects)
}
