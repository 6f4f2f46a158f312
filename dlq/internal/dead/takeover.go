package dead

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A Watermill application can take a consumer over from a program with its own router. Both read the same broker with the same
// claims, but the application's letters have its own queue, and are redriven through its table. So the old letters move to that
// queue: the letters of the consumer's former queue, and the letters that a PoisonQueue has left for its handler. Unlike after
// an Edit, a letter keeps its state, and the key and verdict that it had for this consumer.

// followTakeover moves a letter that is being collected, if an application has taken its consumer or handler over. name is the
// consumer that has made it.
func (d *Death) followTakeover(all []Registered, name string, p Poisoning) {
	heir := slices.IndexFunc(all, func(c Registered) bool {
		bare := wire.ParseQueueID(c.TakenOver).Name
		hadQueue := c.TakenOver == RegisteredQueue(&d.Letter) || d.VirtualHost == "" && bare == d.Queue
		tookOver := c.TakenOver != "" && hadQueue && slices.Contains(Names(c.Consumer), name)

		return tookOver || c.hasHandler(p) && c.reads(d.Queue)
	})
	if heir < 0 {
		return
	}

	if p.Handler != "" {
		d.RestorePoisoned()
	}
	d.MoveToApplication(all[heir].Name)
}

// isApplicationNamed reports whether this is a consumer of a Watermill application that has or had a name.
func (c *Registered) isApplicationNamed(name string) bool {
	return wire.OfApplication(c.Queue) && slices.Contains(Names(c.Consumer), name)
}

// hasHandler reports whether this is a consumer of a Watermill application, and a poisoned letter names it.
func (c *Registered) hasHandler(p Poisoning) bool {
	return wire.OfApplication(c.Queue) && p.Handler != "" && p.IsOf(c.Consumer)
}

// reads reports whether a topic may be one of the consumer's. Services that share a poison queue can have handlers of the same
// name. It needs readTopics.
func (c *Registered) reads(topic string) bool {
	former := wire.ParseQueueID(cmp.Or(c.StoredTopic, c.TakenOver)).Name
	isUnknown := former == "" && len(c.topics) == 0

	return isUnknown || topic == former || slices.Contains(c.topics, topic)
}

// readTopics sets the topics of the consumers that poisoned letters name.
func readTopics(ctx context.Context, all []Registered, deaths []*Death) error {
	for i := range all {
		c := &all[i]
		isNamed := slices.ContainsFunc(deaths, func(d *Death) bool { return c.hasHandler(PoisoningAt(d.Message, d.Queue)) })
		if !isNamed {
			continue
		}
		store, isSQL := c.SQLStore()
		if !isSQL {
			continue
		}

		topics, err := store.SwapTopics(ctx, nil)
		if err != nil {
			return fmt.Errorf("inbox %q: %w", c.InboxName, err)
		}
		c.topics = topics[c.Name]
	}

	return nil
}

// RestorePoisoned makes a message of a poison queue what its handler got. Watermill's marshalers write the metadata as
// headers, and the UUID as a header or as the correlation ID. They read no other property, so properties must not become
// metadata: a message ID that the publisher has added would change the key.
func (d *Death) RestorePoisoned() {
	m := d.Message
	m.Headers = maps.Clone(m.Headers) // a delivery may still use the original map
	m.Headers[wire.HeaderRoutingKey] = Header(m, wire.PoisonTopic)
	if !d.stored.AMQP {
		return
	}

	if uuid, ok := m.Headers[UUIDHeader].(string); ok {
		m.UUID = uuid
	} else {
		m.UUID = cmp.Or(m.Properties.CorrelationID, m.UUID)
	}
	delete(m.Headers, UUIDHeader)
	m.Properties = inbound.Properties{}
	d.stored.AMQP = false
}

// KeepKey gives a restored message the key of its failed run, if the rule would not find that key again. The collector does not have the
// application's marshaler, which may have read the UUID from another place.
func (d *Death) KeepKey(c *Registered) {
	isHash := inbox.StoredKey(d.Key) != d.Key // which no header can give
	if d.Key == "" || isHash || c.KeyError != nil {
		return
	}

	if found, _ := c.KeyOf(d); found != d.Key {
		d.Message.Headers[wire.HeaderKey] = wire.GivenKey(c.Name, d.Key)
		d.encode()
	}
}

// MoveToApplication makes the letter what the application's own collector would have stored.
func (d *Death) MoveToApplication(consumer string) {
	m := d.Message
	headers := make(map[string]any)
	maps.Copy(headers, m.Headers) // a delivery may still use the original map
	if d.stored.AMQP {
		for name, text := range Metadata(m, d.Queue) {
			headers[name] = text
		}
		m.Properties = inbound.Properties{CorrelationID: m.Properties.CorrelationID}
	}

	headers[wire.HeaderRoutingKey] = cmp.Or(Header(m, wire.HeaderRoutingKey), d.Queue) // it chooses the handler
	headers[wire.HeaderQueue] = consumer
	delete(headers, copyid.Header)
	m.Headers = headers

	d.stored.AMQP = false
	d.VirtualHost = wire.Application
	d.Queue = consumer
	d.encode()
}

// encode renews the envelope after texts have changed. That cannot fail, because the message was encoded before.
func (d *Death) encode() { d.Envelope, _ = Encode(d.Message) }
