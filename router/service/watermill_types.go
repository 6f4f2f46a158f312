package service

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// TypeMarshaler is what [DeclareTypes] needs of a marshaler. Those of Watermill's package cqrs implement it.
type TypeMarshaler interface {
	// Name returns the type of the messages for a pointer to a value.
	Name(v any) string
	// NameFromMessage returns the type of a message.
	NameFromMessage(msg *message.Message) string
	// Unmarshal decodes a message into a pointer to a value.
	Unmarshal(msg *message.Message, v any) error
}

// DeclareTypes says which types a Watermill handler takes, such as a CQRS event group, whose types Sekali cannot
// see. types are its CQRS handlers, or for each of them a value of its type.
//
// All handlers of a group that take an event run in its one transaction. If there are several, inbox.Skip from one of them
// makes a dead letter, because it would drop the event for the others: return nil instead.
//
// In a rolling deploy, an instance then leaves a message to another release that has declared its type, or that decodes it
// into other fields. Both releases need the declaration, so deploy it before you add a type, see
// docs/operations/changing-consumers.md. If no release has declared a type, the handler gets its messages as usual.
//
// [App.Run] refuses wrong arguments, and each event group without a declaration. DeclareTypes panics if Run was called
// already.
//
// # Which messages wait for another release
//
// These rules also apply to the handlers of [Handle], which need no declaration. Instances count as one release if they have
// the same handlers and Go types. An instance lets a message wait in four cases:
//
//   - It has no handler for the message's type, and another release has one. [Options.IgnoreOtherTypes] makes no difference.
//   - It cannot decode the body or finds no key in it, and another release decodes that type into other Go fields.
//   - It does not handle tombstones, and another release sets [Options.Tombstones].
//   - It has no Watermill handler on the topic of a stored retry, and another release has one with the same Consumer.
//
// If no other release can help, the message becomes a dead letter or is ignored at once. Without delayed retries, a message
// that would wait becomes a dead letter at once, too.
//
// # How long they wait
//
// A waiting message is retried about every 5 s, or after the first of your Delays if that is shorter. It keeps its place in
// its lane, and the waits count neither as attempts nor for the circuit breaker. The limit depends on the other release:
//
//   - While it runs, a message waits for up to 15 minutes, and then becomes a dead letter.
//   - If it is newer and was killed, messages wait until 15 minutes after its last heartbeat.
//   - If it is newer and has shut down, as in a rollback, messages wait for 30 s. Until 15 minutes after the shutdown, they
//     then become dead letters even with IgnoreOtherTypes. Deploy the new release again, and redrive them.
//   - If it is older, and has shut down or been silent for 30 s, it no longer counts.
//
// A message that has waited, or has failed in a handler, is never ignored. So a deploy that removes the handler of a type can
// leave dead letters, which you can discard.
//
// If a new handler's queue may have missed events because they were sent before it existed, the start and "sekali status"
// say so.
func DeclareTypes[T any](app *App, handler string, marshaler TypeMarshaler, types ...T) {
	if app.life.Load() != nil {
		panic(fmt.Sprintf("declare the types of %q: Run was called already: declare them before", handler))
	}

	values := make([]any, len(types))
	for i, v := range types {
		values[i] = v
		if h, ok := values[i].(groupHandler); ok {
			values[i] = h.NewEvent()
		}
		if h, ok := values[i].(commandHandler); ok {
			values[i] = h.NewCommand()
		}
	}

	if err := app.declareTypes(handler, marshaler, values); err != nil {
		app.refused = append(app.refused, fmt.Errorf("declare the types of %q: %w", handler, err))
	}
}

// groupHandler is the part of cqrs.GroupEventHandler that shows its type.
type groupHandler interface{ NewEvent() any }

// commandHandler is the part of cqrs.CommandHandler that shows its type.
type commandHandler interface{ NewCommand() any }

func (a *App) declareTypes(handler string, marshaler TypeMarshaler, values []any) error {
	if a.transport.Host == nil {
		return errNoHost
	}
	if marshaler == nil || len(values) == 0 || slices.Contains(values, nil) {
		return errors.New("pass the handler's marshaler, and the handlers of its group or a value of each type")
	}

	consumer := cmp.Or(a.config.Handlers[handler].Consumer, handler)
	declared := a.declared[consumer]
	if declared == nil {
		declared = &declaredTypes{marshaler: marshaler, types: make(map[string]reflect.Type), several: make(map[string]bool)}
		a.declared[consumer] = declared
	}
	var names []string
	for _, v := range values {
		t := elem(reflect.TypeOf(v))
		name := marshaler.Name(reflect.New(t).Interface())
		declared.types[name] = t
		if slices.Contains(names, name) {
			declared.several[name] = true
		}
		names = append(names, name)
	}
	a.releases.Set(a.broker.Queue(consumer), declared.handlersOfRelease())

	return nil
}

// checkEventGroups refuses the event groups of a consumer whose types no other release can see. Whether a group ignores
// unknown events is hidden in a closure, so it refuses them all.
func (a *App) checkEventGroups(c *mill.Consumer) error {
	var errs []error
	for _, h := range c.Handlers {
		if h.IsEventGroup() && a.declared[c.Name] == nil {
			errs = append(errs, fmt.Errorf("handler %q is a CQRS event group, so a rolling deploy that adds a type could lose "+
				"the events that old instances get: call service.DeclareTypes(app, %[1]q, marshaler, handlers...) with the "+
				"group's marshaler and handlers", h.Name))
		}
	}

	return errors.Join(errs...)
}

// declaredTypes is what DeclareTypes has said about one consumer. A nil pointer stands for no declaration.
type declaredTypes struct {
	marshaler TypeMarshaler
	types     map[string]reflect.Type // by name
	several   map[string]bool         // the names of the types that have more than one handler in their group
}

// checkUnknown ends the retries of an event for which the processor has no handler, because its lane would wait for them. The
// event has waited already if another release declares its type.
func (d *declaredTypes) checkUnknown(msg *message.Message, err error) error {
	if d == nil || d.types[d.marshaler.NameFromMessage(msg)] != nil || !watermillcheck.IsUnknownEvent(err.Error()) {
		return err
	}

	return unfit(fmt.Errorf("%w: add a handler for it, or set the processor's AckOnUnknownEvent", err))
}

// checkSkip replaces the inbox.Skip of one of several handlers. A group stops at that result, and the rollback would also
// undo the handlers before it.
func (d *declaredTypes) checkSkip(msg *message.Message, err error) error {
	if d == nil || !errors.Is(err, inbox.Skip) {
		return err
	}
	name := d.marshaler.NameFromMessage(msg)
	if !d.several[name] {
		return err
	}

	return inbox.Permanent(fmt.Errorf("one of the group's handlers of %q returned inbox.Skip, which would drop the event for "+
		"the others, too: return nil instead", name))
}

func (d *declaredTypes) handlersOfRelease() releases.Handlers {
	all := releases.Handlers{}
	if d == nil {
		return all
	}

	for name, t := range d.types {
		all[releases.Type(name)] = shapeDigest(fmt.Sprintf("%T", d.marshaler), t)
	}

	return all
}

func (d *declaredTypes) typeOf(m inbox.Message) (name string, declared bool) {
	name = d.marshaler.NameFromMessage(asReceived(m))
	return name, d.types[name] != nil
}

// asReceived is forCodec without a copy of a delivery's metadata.
func asReceived(m inbox.Message) *message.Message {
	source, ok := m.(inbound.Source)
	if !ok {
		return forCodec(m)
	}

	received := source.Received()
	return &message.Message{UUID: received.UUID, Metadata: received.Metadata, Payload: received.Body}
}

// misread returns the subject of a message that has a declared type, and does not fit it. The handler's error cannot
// show that, so the message is decoded once more.
func (d *declaredTypes) misread(m inbox.Message) []releases.Subject {
	name, declared := d.typeOf(m)
	if !declared || d.marshaler.Unmarshal(asReceived(m), reflect.New(d.types[name]).Interface()) == nil {
		return nil
	}

	return []releases.Subject{releases.Type(name)}
}
