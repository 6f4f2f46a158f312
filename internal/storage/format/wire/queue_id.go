package wire

import (
	"cmp"
	"net/url"
	"regexp"
	"strings"
)

// QueueID identifies a queue. The same queue is written as "stock" in a row of sekali_queued, as "/shop/stock" in the
// registry of consumers, and as "stock (kafka)" for people, so compare IDs and never those texts.
type QueueID struct {
	// Host is the virtual host on RabbitMQ, and the broker's name elsewhere. Stored data has one field for both, and a
	// broker without a name counts as "/".
	Host string
	// Name is the queue's name at its broker.
	Name string
}

// QueueOn returns the ID of a queue of a virtual host or broker. The host is empty for a broker without a name.
func QueueOn(host, name string) QueueID { return QueueID{Host: cmp.Or(host, "/"), Name: name} }

// ParseQueueID reads a queue as the registry of consumers stores it.
func ParseQueueID(registered string) QueueID {
	if parts := strings.SplitN(registered, "/", 3); len(parts) == 3 && parts[0] == "" {
		if host, err := url.PathUnescape(parts[1]); err == nil {
			return QueueID{Host: host, Name: parts[2]}
		}
	}

	return QueueID{Host: "/", Name: registered}
}

// String returns the queue as the registry stores it: "orders" in the virtual host "/", and "/tenant2/orders" in the
// virtual host "tenant2". Two queues never have the same text.
func (id QueueID) String() string {
	if id.Host == "/" && !strings.HasPrefix(id.Name, "/") {
		return id.Name
	}

	return id.Hosted()
}

// Hosted is String, but also names the virtual host "/".
func (id QueueID) Hosted() string { return "/" + url.PathEscape(id.Host) + "/" + id.Name }

// QueueName returns the text under which the registry stores a queue.
func QueueName(host, name string) string { return QueueID{Host: host, Name: name}.String() }

var labelled = regexp.MustCompile(`^(.+) \(([^()]+)\)$`)

// ParsePrintedQueue reads the two ways in which Sekali prints a queue with its broker or virtual host: a label, as in
// "orders (kafka)", and the registry's "/kafka/orders". hasHost is false for a plain name.
func ParsePrintedQueue(printed string) (id QueueID, hasHost bool) {
	if parts := labelled.FindStringSubmatch(printed); parts != nil {
		return QueueID{Host: parts[2], Name: parts[1]}, true
	}
	id = ParseQueueID(printed)

	return id, id.Name != printed
}
