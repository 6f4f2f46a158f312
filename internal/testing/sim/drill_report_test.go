package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// recoverReport is a slog.Handler that keeps the steps of replay.Recover.
type recoverReport struct {
	world                     *world
	steps, warnings, problems []string
}

func (r *recoverReport) Enabled(context.Context, slog.Level) bool { return true }
func (r *recoverReport) WithAttrs([]slog.Attr) slog.Handler       { return r }
func (r *recoverReport) WithGroup(string) slog.Handler            { return r }

func (r *recoverReport) Handle(_ context.Context, record slog.Record) error {
	text, isStep := strings.CutPrefix(record.Message, "recover: ")
	if !isStep {
		return nil
	}

	switch record.Level {
	case slog.LevelError:
		r.problems, text = append(r.problems, text), "PROBLEM: "+text
	case slog.LevelWarn:
		r.warnings, text = append(r.warnings, text), "warning: "+text
	default:
	}
	at, attrs := r.world.elapsed().Seconds(), slices.Collect(record.Attrs)
	r.steps = append(r.steps, fmt.Sprintf("%7.3f %v %s", at, attrs, text))
	r.world.tracef("operator", "STEP %s", text)

	return nil
}

// pointsTo reports whether a problem names a list's service and command.
func (r *recoverReport) pointsTo(l list) bool {
	return slices.ContainsFunc(r.problems, func(text string) bool {
		return strings.Contains(text, l.service) &&
			slices.ContainsFunc(l.commands, func(command string) bool { return strings.Contains(text, command) })
	})
}

// asksForAnotherRun reports whether the summary says that a stopped consumer's events are not listed yet.
func (r *recoverReport) asksForAnotherRun() bool {
	return slices.ContainsFunc(r.steps, func(text string) bool { return strings.Contains(text, "list is incomplete") })
}

// eventIndex knows the order of each event ID that the broker has seen. A sequence can give two orders one ID.
type eventIndex struct {
	mu     sync.Mutex
	events []indexedEvent
}

type indexedEvent struct{ id, order string }

func (x *eventIndex) add(_ string, msg *message.Message) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if id := msg.Metadata.Get("event_id"); id != "" {
		x.events = append(x.events, indexedEvent{id, orderOf(msg.Payload)})
	}
}

// ordersIn returns the orders whose event IDs are in the texts.
func (x *eventIndex) ordersIn(texts ...string) (orders []string) {
	x.mu.Lock()
	defer x.mu.Unlock()

	text := strings.Join(texts, "\n")
	for _, e := range x.events {
		if strings.Contains(text, e.id) {
			orders = append(orders, e.order)
		}
	}

	return orders
}

func orderOf(body []byte) string {
	var e event
	check(json.Unmarshal(body, &e))

	return e.ID
}

// list has the orders that an operator sees with one of some commands.
type list struct {
	service, name string
	commands      []string
	undecided     bool // its orders need a decision, even if their books are right
	orders        []string
}

// readLists returns the lists of a service that a problem can point to.
func (d *drill) readLists(s *deployment) []list {
	in := s.anyInstance(d.rand("lists"))
	if in == nil { // settle has reported that
		return nil
	}
	ctx, app := in.ctx, in.app

	var uncertain, aside, dead, held []string
	for _, call := range must(app.Calls().List(ctx, calls.Filter{State: "uncertain"})) {
		uncertain = append(uncertain, d.events.ordersIn(call.Key)...)
	}
	for _, row := range must(app.Outbox().Aside(ctx, 0, 1000)) {
		aside = append(aside, orderOf(row.Message.Payload))
	}
	for _, letter := range in.letters(dlq.Filter{States: []dlq.State{dlq.Waiting}}, dlq.OldestFirst) {
		dead = append(dead, orderOf(must(app.Letters().Get(ctx, letter.ID)).Message.Body))
	}
	for _, msg := range must(private.Of(app.Order()).Held(ctx, orderview.Filter{})) {
		held = append(held, d.events.ordersIn(msg.Key)...)
	}

	return []list{
		{s.config.Name, "uncertain calls", []string{"calls list"}, true, uncertain},
		{s.config.Name, "rows set aside", []string{"outbox list"}, true, aside},
		{s.config.Name, "dead letters", []string{"dlq kinds", "dlq list"}, false, dead},
		{s.config.Name, "held messages", []string{"order list", "order release"}, false, held},
	}
}
