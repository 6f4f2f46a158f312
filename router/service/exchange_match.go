package service

// RabbitMQ delivers an event to a queue once, however many of its bindings match. So the shared queue of Config.Exchange
// finds the matching handlers itself, and runs them under the one claim of that delivery.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Match says which events a handler of [Handle] gets if another handler on the queue of Config.Exchange matches them, too.
//
// The handlers of one event run in the order of their registration, in one transaction and with one claim:
//
//   - If one fails or cannot decode the body, all are rolled back. The event has one retry or dead letter, whose error names
//     that handler.
//   - If one returns inbox.Skip, only its own writes and events are rolled back. The event stays unclaimed if all skip. For
//     that, each handler runs in a savepoint, which costs two round trips.
//   - Each runs inside its own middleware and the middleware of the Config, and gets the message as it has arrived.
//   - The key and the fingerprint come from the handler with the exact routing key, or else from the first one.
//   - Derived IDs belong to the event, so no change of its handlers changes them. Two handlers get the same [NewID] for one
//     name, and with KeepSent they need a Topic.EventID to publish to the same topic.
//
// A handler that is added later does not get the duplicates of events that were processed before.
type Match int

const (
	// MatchAll runs the handler for each event that it matches, as an audit trail needs. It takes none from other handlers.
	MatchAll Match = iota + 1
	// MatchRest runs the handler only for the events that no other handler takes. Among several such handlers, an exact
	// routing key wins, and then the first pattern.
	MatchRest
)

// matches reports whether the handler's binding delivers the events of a route.
func (h *handler) matches(r wire.Route) bool {
	return h.binding == r || h.isPattern && h.binding.Exchange == r.Exchange && wire.Matches(h.binding.Key, r.Key)
}

// handlersAt returns the handlers that run for the events of a route, in the order of their registration.
func (q *queue) handlersAt(r wire.Route) []*handler {
	var matching []*handler
	var taker *handler // of those without MatchAll, only this one runs
	for _, h := range q.handlers {
		if !h.matches(r) {
			continue
		}
		matching = append(matching, h)
		if h.match != MatchAll && (taker == nil || h.outranks(taker)) {
			taker = h
		}
	}

	return slices.DeleteFunc(matching, func(h *handler) bool { return h.match != MatchAll && h != taker })
}

// outranks reports whether h takes an event from a handler that was registered before it. Neither has MatchAll.
func (h *handler) outranks(earlier *handler) bool {
	if h.match != earlier.match {
		return earlier.match == MatchRest
	}

	return earlier.isPattern && !h.isPattern
}

// leadOf returns the handler that gives an event its key and its fingerprint. Stored claims depend on this rule.
func leadOf(handlers []*handler) *handler {
	exact := slices.IndexFunc(handlers, func(h *handler) bool { return !h.isPattern })
	return handlers[max(0, exact)]
}

// checkSameKey refuses an event whose key has changed because a handler with MatchAll was added before the one that takes it.
func (q *queue) checkSameKey(lead *handler, m inbox.Message) error {
	if lead.match != MatchAll || q.options.KeyFunc == nil {
		return nil
	}
	handlers, _ := q.handlersByRoute(m)
	taker := slices.IndexFunc(handlers, func(h *handler) bool { return h.match != MatchAll })
	if taker < 0 {
		return nil
	}

	own, ownErr := inbox.ReadKey(lead.key, m)
	other, otherErr := inbox.ReadKey(handlers[taker].key, m)
	if ownErr != nil || otherErr != nil || own.Key == other.Key {
		return nil //nolint:nilerr // the claim or the run reports such an error
	}

	return unfit(fmt.Errorf("the handlers of %q and %q share the event's claim, but give it the keys %.200q and %.200q: "+
		"let both funcs return the key that its claims have had so far", lead.topic, handlers[taker].topic, own.Key, other.Key))
}

// runEach runs several handlers for one message. It returns inbox.Skip if all have skipped it.
func (q *queue) runEach(ctx context.Context, handlers []*handler, msg *message.Message) error {
	payload := bytes.Clone(msg.Payload)
	metadata := maps.Clone(msg.Metadata)

	result := inbox.Skip
	for i, h := range handlers {
		if i > 0 { // a handler or its middleware may have changed the message
			msg.Payload = bytes.Clone(payload)
			clear(msg.Metadata)
			maps.Copy(msg.Metadata, metadata)
		}

		run := q.enter(ctx, h)
		err := inbox.Savepoint(ctx, func(ctx context.Context) error { return run(ctx, []*message.Message{msg}) })
		if err == nil {
			result = nil
		} else if !errors.Is(err, inbox.Skip) {
			return &handlerError{handler: h, err: err}
		}
	}

	return result
}

// checkOverlaps refuses a handler that would miss events unless the user has said so, and one that would never run.
func (a *App) checkOverlaps() error {
	r, shares := a.sharedRoute()
	if !shares {
		return nil
	}

	var errs []error
	for i, h := range r.queue.handlers {
		if err := h.checkOverlap(r.queue.handlers[:i], r.queue.handlers[i+1:]); err != nil {
			errs = append(errs, fmt.Errorf("handle %q: %w", h.topic, err))
		}
	}

	return errors.Join(errs...)
}

// checkOverlap takes the handlers that were registered before h and after it.
func (h *handler) checkOverlap(earlier, later []*handler) error {
	if h.match == MatchAll {
		return nil
	}

	var winners []string // the bindings that take events from h
	for i, other := range slices.Concat(earlier, later) {
		key, overlaps := wire.CommonKey(h.binding.Key, other.binding.Key)
		if !overlaps || other.binding.Exchange != h.binding.Exchange || other.match == MatchAll {
			continue
		}

		isEarlier := i < len(earlier)
		if h.match == MatchRest {
			if isEarlier && !h.outranks(other) || !isEarlier && other.outranks(h) {
				winners = append(winners, other.binding.Key)
			}
			continue
		}
		if other.match != MatchRest && h.mustChoose(other, isEarlier) {
			return errOverlap(h, other, key)
		}
	}

	if wire.Covers(winners, h.binding.Key) {
		return fmt.Errorf("with MatchRest it would never run, because the handlers of %q take all its events: "+
			"set Options.Match to service.MatchAll, or remove Match so that it comes before them", winners)
	}

	return nil
}

// mustChoose reports whether the error of an overlap names h, and not the other handler. It names the wider binding, or
// else the later one.
func (h *handler) mustChoose(other *handler, otherIsEarlier bool) bool {
	isWider := wire.Covers([]string{h.binding.Key}, other.binding.Key)
	isNarrower := wire.Covers([]string{other.binding.Key}, h.binding.Key)
	if isWider != isNarrower {
		return isWider
	}

	return otherIsEarlier
}

func errOverlap(h, other *handler, key string) error {
	if h.binding == other.binding {
		return errors.New("the routing key already has a handler: to run both, set Options.Match to service.MatchAll")
	}

	return fmt.Errorf("the handler of %q also matches the routing key %q: set Options.Match of %q to service.MatchAll to "+
		"run it for all its events, or to service.MatchRest to run it only for those that no other handler takes",
		other.topic, key, h.topic)
}
