package artemis

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

const (
	// fromMark joins a dead letter queue of the broker and the queue whose letters are meant.
	fromMark = "?from="
	noDLQ    = "none"
	// maxName is what the table of dead letters keeps.
	maxName = 255
)

// routingType is empty for a destination that must exist, and whose type the broker knows.
type routingType string

const (
	anycast   routingType = "ANYCAST"
	multicast routingType = "MULTICAST"
)

// capabilities returns how a link asks for the routing type.
func (r routingType) capabilities() []string {
	switch r {
	case anycast:
		return []string{"queue"}
	case multicast:
		return []string{"topic"}
	default:
		return nil
	}
}

// destination is what a link attaches to.
type destination struct {
	address string
	queue   string // empty for all queues of the address
	routing routingType
}

// String returns the address, or the fully qualified queue name (FQQN).
func (d destination) String() string {
	if d.queue == "" || d.routing == anycast {
		return d.address
	}

	return d.address + "::" + d.queue
}

func (d destination) isQueue(q queueInfo) bool {
	return q.Name == d.queue && (d.routing == "" || d.routing == q.Routing)
}

// among finds the destination's queue.
func (d destination) among(queues []queueInfo) (queueInfo, bool) {
	if i := slices.IndexFunc(queues, d.isQueue); i >= 0 {
		return queues[i], true
	}

	return queueInfo{}, false
}

// checkName refuses a name that Artemis would read as several destinations, or as another one.
func checkName(name string) error {
	odd := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune("*#?", r) }
	switch parts := strings.Split(name, "::"); {
	case name == "" || len(name) > maxName:
		return fmt.Errorf("the name %.40q has %d bytes: use 1 to %d", name, len(name), maxName)
	case strings.ContainsFunc(name, odd) || name != strings.TrimSpace(name) || !utf8.ValidString(name):
		return fmt.Errorf("%q is not the name of one destination: remove wildcards, options and outer blanks", name)
	case len(parts) > 2 || slices.Contains(parts, "") || strings.Contains(name, "://") || replyKindOf(name) >= 0:
		return fmt.Errorf("%q is not the name of a destination: write NAME, queue://NAME, topic://NAME or ADDRESS::QUEUE",
			name)
	}

	return nil
}

func queueNamed(name string) destination {
	if address, queue, qualified := strings.Cut(name, "::"); qualified {
		return destination{address: address, queue: queue}
	}

	return destination{address: name, queue: name, routing: anycast}
}

// destinationOf returns where the events of a topic go.
func (b *transport) destinationOf(topic string) destination {
	if name, ok := strings.CutPrefix(topic, "queue://"); ok {
		return queueNamed(name)
	}
	name, isTopic := strings.CutPrefix(topic, "topic://")
	if (isTopic || b.config.PubSub) && !strings.Contains(name, "::") {
		return destination{address: name, routing: multicast}
	}

	return queueNamed(name)
}

// queueOf returns where this service reads a topic. A queue's name must be unique in the whole broker.
func (b *transport) queueOf(topic string) destination {
	d := b.destinationOf(topic)
	if d.routing == multicast {
		d.queue = strings.ReplaceAll(url.QueryEscape(b.config.Service), ".", "%2E") + "." + d.address
	}

	return d
}

// Queue implements broker.Broker. For a multicast address, it is ADDRESS::SERVICE.ADDRESS. The service's name is
// percent-encoded, dots included.
func (b *transport) Queue(topic string) string { return b.queueOf(topic).String() }

// DeadLetterQueues implements broker.Broker: the queue's name with ".dlq", which is in the database, and the broker's
// own dead letter queue. That name ends with "?from=" and the queue, and stands for the letters of this queue alone.
func (b *transport) DeadLetterQueues(queue string) []string {
	if b.dlq == noDLQ {
		return []string{queue + ".dlq"}
	}

	return []string{queue + ".dlq", strings.ReplaceAll(b.dlq, "*", queueNamed(queue).address) + fromMark + queue}
}

// inDatabase reports whether a queue is one of Sekali's own, which are never on the broker.
func inDatabase(queue string) bool {
	return strings.HasSuffix(queue, ".dlq") || strings.HasSuffix(queue, wire.Unstorable)
}

// source is what a subscription reads.
type source struct {
	destination

	name     string // as Sekali knows it
	topic    string // empty if the subscriber has named a queue
	diedIn   string // the queue whose dead letters are meant
	selector string
}

func sourceOfQueue(name string) (source, error) {
	if inDatabase(name) {
		return source{}, fmt.Errorf("%w: this queue is in the database, see package sqlqueue", errors.ErrUnsupported)
	}

	queue, diedIn, dead := strings.Cut(name, fromMark)
	s := source{destination: queueNamed(queue), name: name, diedIn: diedIn}
	if !dead {
		return s, checkName(queue)
	}
	s.selector = "_AMQ_ORIG_QUEUE = " + jmsmeta.Quote(queueNamed(diedIn).queue)

	return s, cmp.Or(checkName(queue), checkName(diedIn))
}

func (b *transport) sourceOfTopic(topic string) (source, error) {
	s := source{destination: b.queueOf(topic), name: b.Queue(topic), topic: topic}
	switch {
	case s.routing == multicast && b.config.Service == "":
		return s, errors.New("a multicast address is read through a queue for each service: set Config.Service")
	case inDatabase(s.name):
		return s, fmt.Errorf("names that end in .dlq or %s are queues in the database: use another name", wire.Unstorable)
	case slices.ContainsFunc(b.DeadLetterQueues(s.name), func(name string) bool { return len(name) > maxName }):
		return s, fmt.Errorf("the name of its dead letter queue has over %d bytes: shorten the topic", maxName)
	}

	return s, checkName(s.name)
}

// replyKind is the value of the annotation x-opt-jms-reply-to, and an index of replyPrefixes.
type replyKind = int8

const (
	replyQueue replyKind = iota
	replyTopic
	replyTempQueue
	replyTempTopic
)

// replyPrefixes begin a JMSReplyTo in metadata, as on ActiveMQ.
var replyPrefixes = [...]string{"/queue/", "/topic/", "/remote-temp-queue/", "/remote-temp-topic/"}

// replyKindOf returns -1 if the text is no reply address.
func replyKindOf(text string) replyKind {
	for kind := replyQueue; kind <= replyTempTopic; kind++ {
		if strings.HasPrefix(text, replyPrefixes[kind]) {
			return kind
		}
	}

	return -1
}
