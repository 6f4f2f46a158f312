// Package jms lets tests send and receive with the Java clients of ActiveMQ and Artemis:
//
//	java := jms.New(t, testkit.ActiveMQOpenWireURL(t))
//	id := java.Send("queue://orders", jms.Message{Kind: jms.Map, Body: map[string]any{"amount": int64(7)}})
//	m, ok := java.Receive("queue://receipts", "", time.Minute)
//
// A destination is "queue://NAME" or "topic://NAME". A selector is a JMS message selector, or empty for all messages.
//
// Values in bodies and properties keep their Java type: string, int, int64 (long), int16 (short), int8 (byte), float32,
// float64, bool, [Char], []byte, nil, and nested map[string]any and []any. The Java client garbles NUL and characters
// above U+FFFF in the values of properties and map entries, also between two Java programs; text bodies keep them.
//
// All tests of a process share one JVM for each client, which ends with the process.
package jms

import (
	"cmp"
	"net/url"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Kind is the class of a JMS message.
type Kind string

// The kinds, with the type of their Body.
const (
	Text   Kind = "text"   // string, or nil
	Bytes  Kind = "bytes"  // []byte
	Map    Kind = "map"    // map[string]any
	Stream Kind = "stream" // []any
	Object Kind = "object" // Order, or string
	Empty  Kind = "empty"  // nil
)

// Char is a Java char.
type Char rune

// Order is a Serializable of a class that the broker does not have.
type Order struct{ ID string }

// Message is a JMS message.
type Message struct {
	Kind          Kind
	Body          any
	Properties    map[string]any
	Type          string // JMSType
	CorrelationID string
	ReplyTo       string // a destination
	Priority      int    // when sending, defaults to 4
	NonPersistent bool
	Compress      bool

	// Only when sending.
	TimeToLive time.Duration

	// Only when receiving.
	ID          string // JMSMessageID
	Expiration  int64  // in milliseconds since 1970, or 0
	Redelivered bool
}

// Client talks to one broker. Each call has a connection of its own, so the broker may restart between calls. A failed
// call ends the test: call from the test's goroutine.
type Client struct {
	t      testing.TB
	jvm    *jvm
	broker *url.URL
}

// New returns a client for an OpenWire URL, tcp://user:password@host:port. Without a JDK it skips the test. Without Debian's
// package of ActiveMQ, "make test-full" downloads the client's jars with Maven; until then, the test is skipped, too.
//
// For artemis://user:password@host:port, the client is Artemis's own, which speaks Core and ignores Compress.
func New(t testing.TB, brokerURL string) *Client {
	t.Helper()
	testkit.FullOnly(t)
	if err := findJDK(); err != nil {
		t.Skipf("the JMS client needs a JDK, version 11 or later: %v", err)
	}

	broker, err := url.Parse(brokerURL)
	if err != nil {
		t.Fatalf("parse the URL of the broker: %v", err)
	}
	provider := classic
	if broker.Scheme == "artemis" {
		provider, broker.Scheme = artemis, "tcp"
	}
	jvm, err := provider.shared(provider.jars(t))
	if err != nil {
		t.Fatalf("start the JMS client: %v", err)
	}
	return &Client{t: t, jvm: jvm, broker: broker}
}

// Send sends a message, waits until the broker has it, and returns its JMSMessageID.
func (c *Client) Send(destination string, m Message) string {
	c.t.Helper()
	return c.SendAll(destination, []Message{m})[0]
}

// SendAll is Send for many messages, in order and from one producer.
func (c *Client) SendAll(destination string, messages []Message) []string {
	c.t.Helper()
	r := request{Verb: "send", Destination: destination}
	for _, m := range messages {
		m.Priority = cmp.Or(m.Priority, 4)
		r.Messages = append(r.Messages, wireMessage{Message: m, Body: value{m.Body}, Properties: value{m.Properties}})
	}

	var ids []string
	for _, m := range c.call(r) {
		ids = append(ids, m.ID)
	}
	return ids
}

// Receive takes one message from a queue and acknowledges it. It returns false if none came in time.
func (c *Client) Receive(queue, selector string, timeout time.Duration) (Message, bool) {
	c.t.Helper()
	return first(c.call(request{Verb: "receive", Destination: queue, Selector: selector, Timeout: timeout.Milliseconds()}))
}

// Browse returns the messages of a queue and leaves them there. While there are none, it tries again until the timeout.
func (c *Client) Browse(queue, selector string, timeout time.Duration) []Message {
	c.t.Helper()
	return c.call(request{Verb: "browse", Destination: queue, Selector: selector, Timeout: timeout.Milliseconds()})
}

// DeleteQueue deletes a queue of ActiveMQ Classic, also if it has consumers.
func (c *Client) DeleteQueue(queue string) {
	c.t.Helper()
	c.call(request{Verb: "delete", Destination: queue})
}

// Subscribe opens a consumer until the end of the test, and returns its Receive. A topic keeps nothing for a consumer
// that comes later.
func (c *Client) Subscribe(destination, selector string) (receive func(timeout time.Duration) (Message, bool)) {
	c.t.Helper()
	name := testkit.Name(c.t)
	c.call(request{Verb: "subscribe", Subscription: name, Destination: destination, Selector: selector})
	c.t.Cleanup(func() { _, _ = c.jvm.call(request{Verb: "close", Subscription: name}) }) // the broker may be gone

	return func(timeout time.Duration) (Message, bool) {
		c.t.Helper()
		return first(c.call(request{Verb: "next", Subscription: name, Timeout: timeout.Milliseconds()}))
	}
}

func (c *Client) call(r request) []Message {
	c.t.Helper()
	r.Broker, r.User = c.broker.Scheme+"://"+c.broker.Host, c.broker.User.Username()
	r.Password, _ = c.broker.User.Password()
	answers, err := c.jvm.call(r)
	if err != nil {
		c.t.Fatalf("JMS %s %s: %v", r.Verb, r.Destination, err)
	}

	var messages []Message
	for _, a := range answers {
		m := a.Message
		m.Body = a.Body.any
		m.Properties, _ = a.Properties.any.(map[string]any)
		messages = append(messages, m)
	}
	return messages
}

func first(messages []Message) (Message, bool) {
	if len(messages) == 0 {
		return Message{}, false
	}
	return messages[0], true
}
