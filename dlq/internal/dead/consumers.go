package dead

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Registered is a consumer with its inbox.
type Registered struct {
	inbox.Consumer

	InboxName string // of the inbox
	Inbox     *inbox.Inbox
	Key       inbox.Key
	KeyError  error    // only its service knows the rule
	topics    []string // see readTopics
}

// NewRegistered returns a consumer with its key rule, but without an inbox.
func NewRegistered(c inbox.Consumer) Registered {
	r := Registered{Consumer: c}
	r.Key, r.KeyError = inbox.ParseKey(c.KeyRule)

	return r
}

// ConsumerOf returns the consumer of a letter: the one with its name, or without a name its queue's consumer. If p names a
// handler, the result never belongs to another handler. The queue of an AMQP message is certain.
func ConsumerOf(all []Registered, name, queue string, p Poisoning, amqp bool) (*Registered, error) {
	var found []*Registered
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
	if p.Handler != "" {
		what = fmt.Sprintf("for handler %q of topic %q", p.Handler, queue)
		found = slices.DeleteFunc(found, func(c *Registered) bool { return p.Excludes(c.Consumer) })
	}
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(c *Registered) bool { return c.Queue != queue })
	}
	switch {
	case len(all) == 0 && name == "": // a team without a converted service has given no inbox
		return nil, fmt.Errorf("no consumer %s is registered with Sekali, so nothing records what it has processed", what)
	case len(found) == 0:
		return nil, fmt.Errorf("no consumer %s is registered in the given inboxes", what)
	case len(found) > 1:
		return nil, fmt.Errorf("consumer %s is registered in the inboxes %q and %q: give only the one that is meant", what, found[0].InboxName, found[1].InboxName)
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

// View shows a letter to a key rule as its consumer sees the message.
type View struct{ *Death }

// Header implements inbox.Message.
func (v View) Header(name string) (any, bool) {
	if h, ok := v.delivery().Header(name); ok {
		return h, true
	}
	if v.stored.AMQP && strings.HasPrefix(name, metadataPrefix) {
		p, ok := Metadata(v.Message, v.Queue)[name]
		return p, ok
	}
	return nil, false
}

// MessageID implements inbox.Message.
func (v View) MessageID() string {
	if !v.stored.AMQP && v.VirtualHost != "" && v.VirtualHost != wire.Application && v.Message.UUID != "" {
		return v.Message.UUID
	}
	return cmp.Or(v.delivery().MessageID(), Header(v.Message, metadataMessageID), v.Message.UUID)
}

func (v View) delivery() *inbound.AMQP {
	return &inbound.AMQP{Properties: v.Message.Properties, Headers: v.Message.Headers}
}

// Body implements inbox.Message.
func (v View) Body() []byte { return v.Message.Body }

const (
	// metadataPrefix begins all names in the result of Metadata.
	metadataPrefix    = "amqp-"
	metadataMessageID = "amqp-message-id"
)

// Metadata returns the properties under the names that our AMQP marshaler gives them.
func Metadata(m *Message, queue string) map[string]string {
	p, all := m.Properties, make(map[string]string)
	if exchange, key, ok := RouteOf(m, queue); ok {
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

// HeaderNames implements identity.HeaderLister.
func (v View) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.Message.Headers, want, match)
}

// RouteView shows the route of a letter's first delivery. A letter from RabbitMQ has it apart from the producer's headers.
type RouteView struct{ Letter *Letter }

// Header implements identity.Headers.
func (v RouteView) Header(name string) (any, bool) {
	m := v.Letter.Message
	if text, ok := Metadata(m, v.Letter.Queue)[name]; ok && v.Letter.stored.AMQP {
		return text, true
	}

	value, ok := m.Headers[name]
	return value, ok
}

// Names of a consumer, present and former.
func Names(c inbox.Consumer) []string { return append([]string{c.Name}, c.FormerNames...) }
