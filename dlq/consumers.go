package dlq

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// registered is a consumer with its inbox.
type registered struct {
	inbox.Consumer

	name     string // of the inbox
	inbox    *inbox.Inbox
	key      inbox.Key
	keyError error    // only its service knows the rule
	topics   []string // see readTopics
}

func newRegistered(c inbox.Consumer) registered {
	r := registered{Consumer: c}
	r.key, r.keyError = inbox.ParseKey(c.KeyRule)

	return r
}

// Inbox returns an inbox by its name in Config.Inboxes, as in Status. It returns nil if there is none.
func (l privateLetters) Inbox(name string) *inbox.Inbox { return l.config.Inboxes[name] }

// Inboxes returns a copy of Config.Inboxes.
func (l privateLetters) Inboxes() map[string]*inbox.Inbox { return maps.Clone(l.config.Inboxes) }

// WithoutInbox returns the same table without one inbox, to read it while that is unavailable. Its Collector still
// asks all inboxes, or it would store letters without their keys.
func (l privateLetters) WithoutInbox(name string) *Letters {
	rest := *l.Letters
	rest.privateLink = private.To(privateLetters{&rest})
	rest.whole = cmp.Or(l.whole, l.Letters)
	rest.config.Inboxes = l.Inboxes()
	delete(rest.config.Inboxes, name)

	return &rest
}

// consumers returns the registered consumers of all inboxes. They are read each time, because a service
// registers a consumer with its first message, which may be the one that died.
func (l *Letters) consumers(ctx context.Context) (all []registered, err error) {
	for _, name := range slices.Sorted(maps.Keys(l.config.Inboxes)) {
		found, err := l.config.Inboxes[name].Consumers(ctx)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		for _, consumer := range found {
			r := newRegistered(consumer)
			r.name = name
			r.inbox = l.config.Inboxes[name]
			all = append(all, r)
		}
	}
	return all, nil
}

// consumerOf returns the consumer of a letter: the one with its name, or without a name its queue's consumer. If p names a
// handler, the result never belongs to another handler. The queue of an AMQP message is certain.
func consumerOf(all []registered, name, queue string, p poisoning, amqp bool) (*registered, error) {
	var found []*registered
	what := fmt.Sprintf("of queue %q", queue)
	if name != "" {
		what = fmt.Sprintf("%q of queue %q", name, queue)
	}
	for i := range all {
		c := &all[i]
		if name != "" && (c.Name == name || slices.Contains(c.FormerNames, name)) || name == "" && queue != "" && c.Queue == queue {
			found = append(found, c)
		}
	}
	if p.handler != "" {
		what = fmt.Sprintf("for handler %q of topic %q", p.handler, queue)
		found = slices.DeleteFunc(found, func(c *registered) bool { return p.excludes(c.Consumer) })
	}
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(c *registered) bool { return c.Queue != queue })
	}
	switch {
	case len(all) == 0 && name == "": // a team without a converted service has given no inbox
		return nil, fmt.Errorf("no consumer %s is registered with Sekali, so nothing records what it has processed", what)
	case len(found) == 0:
		return nil, fmt.Errorf("no consumer %s is registered in the given inboxes", what)
	case len(found) > 1:
		return nil, fmt.Errorf("consumer %s is registered in the inboxes %q and %q: give only the one that is meant", what, found[0].name, found[1].name)
	}
	// A claim of another consumer with the same name would prove the wrong thing.
	c := found[0]
	isOwn := c.Queue == queue || !amqp && c.Queue == c.Name
	awaitsRenewal := queue == wire.QueueName(wire.Application, c.Name) && !wire.OfApplication(c.Queue) // of its takeover
	if !isOwn && !awaitsRenewal {
		return nil, fmt.Errorf("consumer %q is registered for queue %q, and this letter is of queue %q: if the consumer moved, edit the letter to go to its new queue; if this is another consumer of that name, give its inbox", c.Name, c.Queue, queue)
	}
	return c, nil
}

// view shows a letter to a key rule as its consumer sees the message.
type view struct{ *death }

// Header implements inbox.Message.
func (v view) Header(name string) (any, bool) {
	if h, ok := v.delivery().Header(name); ok {
		return h, true
	}
	if v.amqp && strings.HasPrefix(name, metadataPrefix) {
		p, ok := v.Message.metadata(v.Queue)[name]
		return p, ok
	}
	return nil, false
}

// MessageID implements inbox.Message.
func (v view) MessageID() string {
	if !v.amqp && v.VirtualHost != "" && v.VirtualHost != wire.Application && v.Message.UUID != "" {
		return v.Message.UUID
	}
	return cmp.Or(v.delivery().MessageID(), v.Message.header(metadataMessageID), v.Message.UUID)
}

func (v view) delivery() *inbound.AMQP {
	return &inbound.AMQP{Properties: v.Message.Properties, Headers: v.Message.Headers}
}

// Body implements inbox.Message.
func (v view) Body() []byte { return v.Message.Body }

const (
	// metadataPrefix begins all names in the result of Message.metadata.
	metadataPrefix    = "amqp-"
	metadataMessageID = "amqp-message-id"
)

// metadata returns the properties under the names that our AMQP marshaler gives them.
func (m *Message) metadata(queue string) map[string]string {
	p, all := m.Properties, make(map[string]string)
	if exchange, key, ok := m.route(queue); ok {
		all[wire.MetadataExchange], all[wire.MetadataRoutingKey] = exchange, key
	}
	for name, text := range map[string]string{
		"amqp-content-type": p.ContentType, "amqp-content-encoding": p.ContentEncoding, "amqp-correlation-id": p.CorrelationID,
		"amqp-reply-to": p.ReplyTo, "amqp-type": p.Type, "amqp-app-id": p.AppID, "amqp-expiration": p.Expiration, "amqp-user-id": p.UserID,
		metadataMessageID: p.MessageID, "amqp-priority": strconv.Itoa(int(p.Priority)), "amqp-delivery-mode": strconv.Itoa(int(p.DeliveryMode)),
		"amqp-timestamp": p.Timestamp.UTC().Format(time.RFC3339),
	} {
		if text != "" && text != "0" && text != "0001-01-01T00:00:00Z" {
			all[name] = text
		}
	}
	return all
}
