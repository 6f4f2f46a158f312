package activemq

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/router/internal/jmsmeta"
)

const (
	virtualPrefix = "VirtualTopic."
	// fromMark joins a shared dead letter queue and the queue whose letters are meant. No real name has a question mark.
	fromMark = "?from="
	noDLQ    = "none"
	// maxName is what the table of dead letters keeps.
	maxName = 255
)

// address matches the destinations that JMSReplyTo can name.
var address = regexp.MustCompile(`^/(?:queue|topic|remote-temp-queue|remote-temp-topic)/(.*)$`)

// checkName refuses a name that ActiveMQ would read as several destinations, or as another one.
func checkName(name string) error {
	odd := func(r rune) bool { return unicode.IsControl(r) || strings.ContainsRune("*>,?", r) }
	switch {
	case name == "" || len(name) > maxName:
		return fmt.Errorf("the name %.40q has %d bytes: use 1 to %d", name, len(name), maxName)
	case strings.ContainsFunc(name, odd) || name != strings.TrimSpace(name) || !utf8.ValidString(name):
		return fmt.Errorf("%q is not the name of one destination: remove wildcards, commas, options and outer blanks", name)
	case address.MatchString(name) || strings.Contains(name, "://"):
		return fmt.Errorf("%q has a prefix: pass the bare name of a queue, or that of a virtual topic, as in %sorders",
			name, virtualPrefix)
	}

	return nil
}

func isAddress(text string) bool {
	parts := address.FindStringSubmatch(text)
	return parts != nil && checkName(parts[1]) == nil
}

// virtual returns the name of a topic's virtual topic, or "" if the topic is a queue.
func (b *transport) virtual(topic string) string {
	switch {
	case strings.HasPrefix(topic, virtualPrefix):
		return topic
	case b.config.PubSub:
		return virtualPrefix + topic
	}

	return ""
}

// Queue implements broker.Broker. The service's name is percent-encoded, dots included, so that it is one segment.
func (b *transport) Queue(topic string) string {
	virtual := b.virtual(topic)
	if virtual == "" {
		return topic
	}

	return "Consumer." + b.service() + "." + virtual
}

// service returns the service's name as one segment of a queue's name.
func (b *transport) service() string {
	return strings.ReplaceAll(url.QueryEscape(b.config.Service), ".", "%2E")
}

// DeadLetterQueues implements broker.Broker: the queue's name with ".dlq", and the broker's own dead letter queue. If
// all queues share that, its name ends with "?from=" and the queue, and stands for the letters of this queue alone.
func (b *transport) DeadLetterQueues(queue string) []string {
	ours := queue + ".dlq"
	switch {
	case b.dlq == noDLQ:
		return []string{ours}
	case strings.Contains(b.dlq, "*"):
		return []string{ours, strings.Replace(b.dlq, "*", queue, 1)}
	}

	return []string{ours, b.dlq + fromMark + queue}
}

// source is what a subscription reads.
type source struct {
	name  string // as Sekali knows it
	queue string // as the broker does
	from  string // the queue whose dead letters are meant, if there are others
	topic string // empty for dead letters
}

func sourceOfQueue(name string) (source, error) {
	queue, from, shared := strings.Cut(name, fromMark)
	err := checkName(queue)
	if shared && err == nil {
		err = checkName(from)
	}

	return source{name: name, queue: queue, from: from}, err
}

func (b *transport) sourceOfTopic(topic string) (source, error) {
	if err := checkName(topic); err != nil {
		return source{}, err
	}
	if b.virtual(topic) != "" && b.config.Service == "" {
		return source{}, errors.New("a virtual topic is read through a queue for each service: set Config.Service")
	}

	queue := b.Queue(topic)
	for _, name := range b.DeadLetterQueues(queue) {
		if len(name) > maxName {
			return source{}, fmt.Errorf("the name of its dead letter queue has over %d bytes: shorten the topic", maxName)
		}
	}

	return source{name: queue, queue: queue, topic: topic}, nil
}

// ofBroker reports whether the broker has put the letters there, and not Sekali.
func (s source) ofBroker() bool {
	return s.topic == "" && (s.from != "" || !strings.HasSuffix(strings.TrimSuffix(s.queue, wire.Unstorable), ".dlq"))
}

// conditions returns the parts of the source's selector. JMSDestination is the one before the dead letter queue.
func (s source) conditions() []string {
	if s.from == "" {
		return nil
	}

	return []string{"JMSDestination = " + jmsmeta.Quote("queue://"+s.from)}
}
