package service

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// KeyBy returns a rule for Options.KeyFunc that takes the idempotency key from the decoded value. Build a key of several
// parts with inbox.FrameKey. If the topic has a Type, the key begins with it, so the types of a queue need not differ in
// their IDs. A Type that is renamed is a new one. On the shared queue of Config.Exchange, the type is the routing key.
//
// The database records the name. If you change f so that it returns other keys, change the name.
func (t Topic[T]) KeyBy(name string, f func(v T) string) inbox.Key {
	if name == "" || f == nil {
		return inbox.KeyFunc(name, nil) // Run reports it
	}

	const byType = " by type"
	kind := t.declaredType()
	ownName := name
	if kind != "" {
		ownName += byType
	}
	own := t.keyFunc(ownName, f, func(inbox.Message) string { return kind })
	if inbox.CheckKey(own) != nil {
		return own // Run reports it
	}

	routingKey := func(m inbox.Message) string { return headerText(m, wire.MetadataRoutingKey) }

	return topicKey{Key: own, onSharedQueue: t.keyFunc(name+byType, f, routingKey)}
}

// topicKey is a rule of KeyBy, which is made before the handler's queue is known.
type topicKey struct {
	inbox.Key

	onSharedQueue inbox.Key
}

func (t Topic[T]) keyFunc(name string, f func(v T) string, typeOf func(inbox.Message) string) inbox.Key {
	return inbox.KeyFunc(name, func(m inbox.Message) (string, error) {
		v, err := t.decode(forCodec(m))
		if err != nil {
			return "", err
		}

		key := f(v)
		kind := typeOf(m)
		if kind == "" || strings.TrimSpace(key) == "" {
			return key, nil
		}

		return inbox.FrameKey(kind, key), nil
	})
}

// Fingerprint says what copies of a message have in common, see [Topic.FingerprintBy].
type Fingerprint struct {
	of func(msg *message.Message) ([]byte, error)
}

// FingerprintBy returns a value for Options.Fingerprint. Two messages with one key are copies if the results of f are
// equal as JSON, and otherwise a conflict. Leave out what the producer changes on each send, such as a timestamp.
func (t Topic[T]) FingerprintBy(f func(v T) any) *Fingerprint {
	if f == nil {
		return nil
	}

	return &Fingerprint{of: func(msg *message.Message) ([]byte, error) {
		v, err := t.decode(msg)
		if err != nil {
			return nil, err
		}

		chosen := f(v)
		if field := hiddenField(chosen); field != "" {
			panic(fmt.Sprintf("FingerprintBy of %q returns a struct that JSON does not show: export the field %q", t.Name, field))
		}

		return json.Marshal(chosen)
	}}
}

// hiddenField names an unexported field of a struct that is evidently meant to be compared: the struct has no name, or
// no other kind of field.
func hiddenField(v any) (name string) {
	switch v.(type) {
	case nil, json.Marshaler, encoding.TextMarshaler:
		return ""
	}

	t := elem(reflect.TypeOf(v))
	if t.Kind() != reflect.Struct || t.Name() != "" && shapeOf(t).readsMembers() {
		return ""
	}
	for f := range t.Fields() {
		if !f.IsExported() && !f.Anonymous {
			return f.Name
		}
	}

	return ""
}

// keyOf returns the rule that the options name, or nil.
func (o Options) keyOf(onSharedQueue bool) (inbox.Key, error) {
	byTopic, isKeyBy := o.KeyFunc.(topicKey)
	switch {
	case o.Key != "" && o.KeyFunc != nil:
		return nil, errors.New("Key and KeyFunc: set only one of them")
	case o.Key != "":
		return inbox.ParseKey(o.Key)
	case isKeyBy && onSharedQueue:
		return byTopic.onSharedQueue, nil
	}

	return o.KeyFunc, inbox.CheckKey(o.KeyFunc)
}

// keyByType is the key rule of a queue whose messages have types. Its handlers' rules have the same registered form.
type keyByType struct {
	inbox.Key

	queue *queue
}

var (
	_ identity.KeyChooser[inbox.Message, inbox.Key] = keyByType{}
	_ letter.TypedRule                              = keyByType{}
)

// TypeFrom implements letter.TypedRule.
func (k keyByType) TypeFrom() inbox.Key {
	if k.queue.hasSeveralExchanges() {
		return wholeRouteRule
	}

	return k.queue.handlers[0].typeFrom
}

// KeyFor implements identity.KeyChooser.
func (k keyByType) KeyFor(m inbox.Message) (inbox.Key, error) {
	h, err := k.queue.handlerFor(m)
	switch {
	case err == nil && h.key != nil:
		return h.key, k.queue.checkSameKey(h, m)
	case err == nil:
		return k.Key, nil
	case errors.Is(err, inbox.Skip):
		return nil, err
	}

	// With its key, the dead letter of an unknown type is safe to redrive. A func may give that type another key.
	if k.queue.options.KeyFunc != nil {
		return nil, err
	}
	if _, noKey := inbox.ReadKey(k.Key, m); noKey != nil {
		return nil, err
	}

	return k.Key, nil
}

// typeBy is typeOf for a queue with a TypeFrom.
func (q *queue) typeBy(rule inbox.Key, m inbox.Message) (string, error) {
	found, err := inbox.ReadKey(rule, m)
	if errors.Is(err, inbox.ErrUnreadable) {
		return "", unfit(fmt.Errorf("read the type of the message from %s: it is damaged or ambiguous (%s): "+
			"correct the producer", rule, letter.WhyUnreadable(err)))
	}

	// Stored claims of such a message were made by the handler for messages without a type. Another handler may have
	// another KeyBy, and the type would change the fingerprint.
	untyped := q.find("")
	if found.Spelling == "" || untyped == nil {
		return found.Key, nil
	}
	if q.find(found.Key) == untyped {
		return "", nil
	}

	return "", unfit(fmt.Errorf("read the type of the message from %s: %s: use one spelling in TypeFrom and the body",
		rule, found.Spelling))
}

var _ stack.Fingerprinter = (*queue)(nil)

// Fingerprint implements router.Fingerprinter. The router calls TryFingerprint in its place.
func (q *queue) Fingerprint(msg *message.Message) []byte {
	fingerprint, _ := q.TryFingerprint(msg, msg)
	return fingerprint
}

// TryFingerprint implements stack.Fingerprinter. It covers the content, and the type unless that is in the route.
func (q *queue) TryFingerprint(received, msg *message.Message) ([]byte, error) {
	var h *handler
	if kind, err := q.typeOf(viewOf(received)); err == nil || !q.typed() {
		h = q.find(kind)
	}
	kind, _ := q.declaredTypeOf(viewOf(msg))

	content, err := q.content(h, msg)
	if err != nil {
		return nil, err
	}

	return inbox.Fingerprint(fmt.Appendf(nil, "%q%s", kind, content)), nil
}

// HashesOnlyBody implements stack.Fingerprinter. The type of a message on the shared queue is in its route.
func (q *queue) HashesOnlyBody() bool {
	hasOwn := func(h *handler) bool { return h.fingerprint != nil }
	return q.shared && q.fallback == nil && !slices.ContainsFunc(q.handlers, hasOwn)
}

// content returns what the handler's Fingerprint chooses, or else that of the Config, or else a hash of the body.
// h is nil if the message has no handler. It fails only while the codec is unavailable.
func (q *queue) content(h *handler, msg *message.Message) ([]byte, error) {
	if h != nil && h.fingerprint != nil {
		if chosen, err := h.fingerprint.of(msg); err == nil || errors.Is(err, txn.ErrCodecUnavailable) {
			return chosen, err
		}
	}
	if q.fallback != nil {
		return q.fallback(msg), nil
	}

	return identity.ValueHash(msg.Payload), nil
}

// view is a Watermill message as key rules read it. It is only a pointer, so an interface holds it without an allocation.
type view struct{ msg *message.Message }

var _ identity.HeaderLister = view{}

func viewOf(msg *message.Message) view { return view{msg} }

func (v view) Header(name string) (any, bool) { return headers(v.msg.Metadata).Header(name) }

func (v view) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.msg.Metadata, want, match)
}

func (v view) MessageID() string { return v.msg.UUID }
func (v view) Body() []byte      { return v.msg.Payload }

// forCodec returns what a codec reads of a message.
func forCodec(m inbox.Message) *message.Message {
	if v, ok := m.(view); ok {
		return v.msg
	}

	msg := &message.Message{UUID: m.MessageID(), Payload: m.Body(), Metadata: message.Metadata{}}
	if lister, ok := m.(identity.HeaderLister); ok {
		for _, name := range lister.HeaderNames("", func(string, string) bool { return true }) {
			value, _ := m.Header(name)
			msg.Metadata[name], _ = inbox.HeaderText(value)
		}
	}

	return msg
}
