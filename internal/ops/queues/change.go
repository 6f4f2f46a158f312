package queues

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Leftovers are the messages that a consumer would not get after a change of its queue. Each text has its fix.
type Leftovers struct {
	// Stranded would never be handled.
	Stranded []advice.Text
	// Warnings are about what its old instances still handle, and what could not be checked.
	Warnings []advice.Text
}

// Move is a change of a consumer's queue.
type Move struct {
	// Queue is the new one, as in the registry.
	Queue string
	// VirtualHost is the one in the operator's URL of RabbitMQ, or "".
	VirtualHost string
	// NoAccess says that no URL was given, or that RabbitMQ denies its user the old virtual host.
	NoAccess bool
}

// changesOnlyHost reports whether only the virtual host changes. The registry writes a virtual host like the name of
// another broker, so that needs evidence: the URL has the new host, or the queue keeps its name.
func (m Move) changesOnlyHost(old dlq.Status) bool {
	queue := wire.ParseQueueID(m.Queue)
	needsOwnURL := traits.Presume(queue.Host).Scheme != ""

	return TraitsOf(old).VirtualHosts && (queue.Host == m.VirtualHost || !needsOwnURL && queue.Name == bare(old.Queue))
}

// FindLeftovers looks for them in the broker and in all outboxes. c is a consumer of that inbox.
func FindLeftovers(ctx context.Context, s *system.System, database string, c inbox.Consumer, move Move) (left Leftovers) {
	if c.Queue == "" {
		return left
	}

	old := statusOf(ctx, s, database, c.Name, &left)
	left.addBroker(c.Queue, move, old)
	for _, u := range s.Unknown {
		if u.Kind == system.PartOutbox || u.Kind == system.PartInbox {
			left.unchecked(u)
		}
	}

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	own, others := readers(ctx, s, database, c, &left)
	next := topicsOf(move.Queue, c.Service, driver.Topology{Broker: old.BrokerName, Traits: old.Traits})
	for _, d := range s.Databases {
		if d.Outbox == nil {
			continue
		}
		pending, err := PendingIn(ctx, d.Link)
		if err != nil {
			left.unchecked(d.Unreachable(system.PartOutbox, err))
		}

		for _, topic := range slices.Sorted(maps.Keys(pending)) {
			p := pending[topic]
			arrives := old.State == dlq.Runs && p.Waiting == p.Total() // in a moment, at the old instances
			if !own.has(topic) || next.has(topic) || arrives {
				continue
			}

			to := "NEW_TOPIC"
			if topic == bare(c.Queue) && next.isOne() {
				to = next[0]
			}
			fix := advice.Textf("move them with %s", advice.OutboxMove.With(topic, to).Why())
			if others.has(topic) {
				fix = advice.Prose("another consumer reads that topic, too, so keep the old queue until they are sent")
			}
			left.Stranded = append(left.Stranded, advice.Textf("outbox %s has %s to topic %q of the old queue: %s",
				d.Name, p, topic, fix))
		}
	}

	return left
}

func (l *Leftovers) unchecked(err error) {
	l.Warnings = append(l.Warnings, advice.Textf("cannot check what is left for the old queue: %s", err))
}

// statusOf returns the status of a consumer, with the counts of the broker if that has its queue.
func statusOf(ctx context.Context, s *system.System, database, consumer string, left *Leftovers) dlq.Status {
	all, err := private.Of(s.Letters).Queues(ctx, s.TimedBroker())
	if err != nil {
		left.unchecked(err)
	}
	if i := slices.IndexFunc(all, func(q dlq.Status) bool { return q.Inbox == database && q.Consumer == consumer }); i >= 0 {
		return all[i]
	}

	return dlq.Status{}
}

// addUncounted takes the old queue for stranded if no instance stays on its broker, or if a count should have worked.
func (l *Leftovers) addUncounted(queue string, move Move, old dlq.Status) {
	where := "it and its retry queues (" + bare(queue) + ".retry.*) are"
	if !TraitsOf(old).RetryQueues {
		where = "it is"
	}
	text := advice.Textf("the old queue %q was not counted (%s): check on its broker "+
		"that %s empty, because the new version does not read what is left",
		queue, cmp.Or(old.Uncounted, "to count it, give the old broker's URL as --broker"), where)

	from := wire.ParseQueueID(queue).Host
	to := wire.ParseQueueID(move.Queue).Host
	if from == to || old.State == dlq.Runs || move.NoAccess && move.changesOnlyHost(old) {
		l.Warnings = append(l.Warnings, text)
		return
	}
	l.Stranded = append(l.Stranded, text)
}

func (l *Leftovers) addBroker(queue string, move Move, old dlq.Status) {
	d := old.Broker
	if d == nil {
		l.addUncounted(queue, move, old)
		return
	}
	if from := wire.ParseQueueID(queue).Host; d.Missing && move.VirtualHost != "" && move.VirtualHost != from {
		l.Warnings = append(l.Warnings, advice.Textf("this RabbitMQ does not have the old queue %q: if another one "+
			"has, check there that it is empty", queue))
	}
	if d.Waiting+d.Retrying+d.Scheduled == 0 {
		return
	}

	text := fmt.Sprintf("the old queue %q has %s", queue, advice.Plural(d.Waiting, "message"))
	if d.Scheduled > 0 {
		text += ", and " + advice.Plural(d.Scheduled, "scheduled message")
	}
	if d.Retrying > 0 {
		text += fmt.Sprintf(", and %d in its retry queues (%s)", d.Retrying, strings.Join(d.RetryQueues, ", "))
	}
	if old.State == dlq.Runs {
		l.Warnings = append(l.Warnings, advice.Textf("%s: keep the old version running until they are handled", text))
		return
	}
	l.Stranded = append(l.Stranded, advice.Textf("%s: let the old version handle them first (rename the consumer "+
		"back if you have renamed it), or move them on the broker", text))
}

// readers returns the topics of a consumer's present queue, and those of all other consumers.
func readers(
	ctx context.Context, s *system.System, database string, c inbox.Consumer, left *Leftovers,
) (own, others topics) {
	own = topicsOf(c.Queue, c.Service, driver.Topology{}) // even if its inbox fails below
	for _, d := range s.Databases {
		if d.Inbox == nil {
			continue
		}
		add := func(consumer string, more ...string) {
			if d.Name == database && (consumer == c.Name || slices.Contains(c.FormerNames, consumer)) {
				own = append(own, more...)
			} else {
				others = append(others, more...)
			}
		}

		consumers, err := d.Inbox.Consumers(ctx)
		if err != nil {
			left.unchecked(d.Unreachable(system.PartInbox, err))
			continue
		}
		topologies, err := private.Of(d.Inbox).Topologies(ctx)
		if err != nil {
			left.unchecked(d.Unreachable(system.PartInbox, err))
		}
		for _, other := range consumers {
			add(other.Name, topicsOf(other.Queue, other.Service, topologies[other.Name])...)
		}

		store, err := d.SentStore(ctx)
		if store != nil {
			subscriptions, readErr := store.Subscriptions(ctx)
			for _, sub := range subscriptions {
				add(sub.Consumer, sub.Topic)
			}
			err = readErr
		}
		if err != nil {
			left.unchecked(d.Unreachable(system.PartSubscriptions, err))
		}
	}

	return own, others
}

// KnownTopics returns the topics of unsent messages, and the topics or patterns that consumers read. They are not
// complete if a database has not answered.
func KnownTopics(ctx context.Context, s *system.System) (known []string, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()

	var unread Leftovers
	_, known = readers(ctx, s, "", inbox.Consumer{}, &unread)
	for _, d := range s.Databases {
		if d.Outbox == nil {
			continue
		}
		pending, err := PendingIn(ctx, d.Link)
		if err != nil {
			unread.unchecked(err)
		}
		known = slices.AppendSeq(known, maps.Keys(pending))
	}

	return known, len(s.Unknown)+len(unread.Warnings) == 0
}

// topics are names or patterns.
type topics []string

func (t topics) has(topic string) bool {
	return slices.ContainsFunc(t, func(pattern string) bool { return wire.MayRead(pattern, topic) })
}

// isOne reports whether all are spellings of the first topic.
func (t topics) isOne() bool {
	return !slices.ContainsFunc(t, func(topic string) bool { return !traits.NamesQueue(topic, t[0]) })
}

// topicsOf returns the topics for which a transport gives a service a queue of this name. Only KeepSent records the
// real one. t is the consumer's topology, if it has one.
func topicsOf(registered, service string, t driver.Topology) topics {
	queue := wire.ParseQueueID(registered)
	if t.Broker != queue.Host { // the consumer has not run there
		t = driver.Topology{Broker: queue.Host}
	}
	if found := traits.Recorded(t).AddressTopics(queue.Name); found != nil {
		return found
	}

	found := topics{queue.Name}
	for _, suffix := range []string{"_" + strings.ReplaceAll(service, "_", "~"), "." + service} { // PubSub, package pubsub
		if topic, ok := strings.CutSuffix(queue.Name, suffix); ok {
			found = append(found, topic)
		}
	}

	_, rest, _ := strings.Cut(queue.Name, ".")
	if at := strings.LastIndex(rest, "@"); at > 0 { // TopicExchange
		found = append(found, rest[:at])
	}

	return append(found, traits.VirtualTopics(queue.Name)...)
}

// bare returns the name that a registered queue has on its broker.
func bare(registered string) string { return wire.ParseQueueID(registered).Name }

// MoveRetries addresses what waits for a consumer's queue in its own outbox to its new queue: retries, and replayed
// or deferred messages.
func MoveRetries(
	ctx context.Context, s *system.System, database string, c inbox.Consumer, move Move, n inbox.Note,
) (int64, error) {
	from, to := bare(c.Queue), bare(move.Queue)
	at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == database && d.Outbox != nil })
	if at < 0 {
		return 0, nil
	}

	d, rows := s.Databases[at], int64(0)
	if d.Link != nil {
		topologies, err := private.Of(d.Inbox).Topologies(ctx)
		if err != nil {
			return 0, d.Explained(err)
		}
		t := topologies[c.Name]
		old := dlq.Status{Queue: c.Queue, BrokerName: t.Broker, Traits: t.Traits}
		onlyHost := TraitsOf(old).DatabaseQueues && move.changesOnlyHost(old)
		if rows, err = moveQueued(ctx, d.Link.Outbox, c.Queue, move.Queue, onlyHost); err != nil {
			return 0, d.Explained(err)
		}
	}
	if from == to {
		return rows, nil
	}

	consumers, err := d.Inbox.Consumers(ctx)
	if err != nil || slices.ContainsFunc(consumers, func(o inbox.Consumer) bool { return o.Name != c.Name && bare(o.Queue) == from }) {
		return rows, d.Explained(err) // the rows may belong to a second consumer of the old queue
	}
	moved, err := moveQueue(ctx, d.Link, from, to, n)

	return rows + moved, d.Explained(err)
}
