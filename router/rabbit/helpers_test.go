package rabbit_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience limits how long a test waits. Nothing should take that long.
const patience = testkit.Patience

// rig has a virtual host of its own, our connection to it, and a plain client.
type rig struct {
	testing.TB

	url  string
	conn *rabbit.Connection
	raw  *amqp.Channel
	log  *testkit.Log
}

func newRig(t testing.TB) *rig {
	t.Helper()
	return newRigAt(t, testkit.NewVirtualHost(t))
}

func newRigAt(t testing.TB, url string) *rig {
	t.Helper()
	r := &rig{TB: t, url: url, log: &testkit.Log{}}
	r.conn = r.connection(rabbit.ConnectionConfig{})
	r.raw = r.channel()
	return r
}

func (r *rig) connection(c rabbit.ConnectionConfig) *rabbit.Connection {
	r.Helper()
	if c.Logger == nil {
		c.Logger = r.log.Logger()
	}
	conn, err := rabbit.NewConnection(r.url, c)
	r.must(err)
	r.Cleanup(func() { r.must(conn.Close()) })
	return conn
}

// channel of a plain client.
func (r *rig) channel() *amqp.Channel { r.Helper(); return testkit.Channel(r, r.url) }

func (r *rig) must(err error) { r.Helper(); testkit.Must(r, err) }

func (r *rig) queue(args amqp.Table) string {
	r.Helper()
	name := testkit.Name(r)
	r.declare(name, args)
	return name
}

func (r *rig) declare(name string, args amqp.Table) {
	r.Helper()
	testkit.Declare(r, r.raw, args, name)
}

// oldRetryQueue declares a retry queue of an older release, whose messages return to their queue after step.
func (r *rig) oldRetryQueue(queue, kind string, step time.Duration) (name string) {
	r.Helper()
	args := amqp.Table{
		"x-queue-type": kind, "x-message-ttl": step.Milliseconds(),
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue,
	}
	if kind == "quorum" {
		args["x-dead-letter-strategy"] = "at-least-once"
		args["x-overflow"] = "reject-publish"
	}
	name = wire.RetryQueue(queue, step)
	r.declare(name, args)

	return name
}

// send publishes with the plain client.
func (r *rig) send(queue string, p amqp.Publishing) {
	r.Helper()
	r.must(r.raw.PublishWithContext(context.Background(), "", queue, false, false, p))
}

// get takes one message with the plain client. It returns false if none comes.
func (r *rig) get(queue string) (amqp.Delivery, bool) {
	r.Helper()
	var d amqp.Delivery
	ok := testkit.Poll(patience, func() bool {
		var ok bool
		var err error
		d, ok, err = r.raw.Get(queue, true)
		r.must(err)
		return ok
	})
	return d, ok
}

// ready counts the messages that no consumer has.
func (r *rig) ready(queue string) int { r.Helper(); return testkit.Depth(r, r.raw, queue) }

// back waits until the queue has that many messages again, and returns how many it has.
func (r *rig) back(queue string, want int) int {
	r.Helper()
	testkit.Poll(patience, func() bool { return r.ready(queue) == want })
	return r.ready(queue)
}

func (r *rig) eventually(what string, f func() bool) { r.Helper(); testkit.Until(r, what, f) }

func (r *rig) subscriber(c rabbit.SubscriberConfig) *rabbit.Subscriber {
	r.Helper()
	if c.CloseTimeout == 0 {
		c.CloseTimeout = 3 * time.Second
	}
	sub, err := rabbit.NewSubscriber(r.conn, c)
	r.must(err)
	r.Cleanup(func() { r.must(sub.Close()) })
	return sub
}

func (r *rig) publisher(c rabbit.PublisherConfig) *rabbit.Publisher {
	r.Helper()
	pub, err := rabbit.NewPublisher(r.conn, c)
	r.must(err)
	r.Cleanup(func() { r.must(pub.Close()) })
	return pub
}

func (r *rig) subscribe(sub *rabbit.Subscriber, topic string) <-chan *message.Message {
	r.Helper()
	msgs, err := sub.Subscribe(context.Background(), topic)
	r.must(err)
	return msgs
}

func (r *rig) receive(msgs <-chan *message.Message) *message.Message {
	r.Helper()
	select {
	case msg, ok := <-msgs:
		if !ok {
			r.Fatal("the channel of messages was closed")
		}
		return msg
	case <-time.After(patience):
		r.Fatal("no message came")
	}
	return nil
}

func (r *rig) vhost() string {
	u, err := url.Parse(r.url)
	r.must(err)
	return strings.TrimPrefix(u.Path, "/")
}

// manage calls the management API and decodes the answer into v.
func (r *rig) manage(method, path string, v any) {
	r.Helper()
	req, err := http.NewRequest(method, strings.TrimSuffix(testkit.RabbitMQManagement(r), "/")+path, nil)
	r.must(err)
	req.Close = true
	res, err := http.DefaultClient.Do(req)
	r.must(err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	r.must(err)
	if res.StatusCode >= 300 && res.StatusCode != http.StatusNotFound {
		r.Fatalf("%s %s: %s: %s", method, path, res.Status, body)
	}
	if v != nil {
		r.must(json.Unmarshal(body, v))
	}
}

// put stores a JSON object through the management API.
func (r *rig) put(path, body string) {
	r.Helper()
	req, err := http.NewRequest(http.MethodPut, strings.TrimSuffix(testkit.RabbitMQManagement(r), "/")+path, strings.NewReader(body))
	r.must(err)
	req.Header.Set("Content-Type", "application/json")
	req.Close = true
	res, err := http.DefaultClient.Do(req)
	r.must(err)
	r.must(res.Body.Close())
	if res.StatusCode >= 300 {
		r.Fatalf("PUT %s: %s", path, res.Status)
	}
}

// cut makes the broker close our connections of one direction.
func (r *rig) cut(d rabbit.Direction) {
	r.Helper()
	r.eventually("a connection to close is listed", func() bool {
		var list []struct {
			Name       string `json:"name"`
			VHost      string `json:"vhost"`
			Properties struct {
				Name string `json:"connection_name"`
			} `json:"client_properties"`
		}
		r.manage(http.MethodGet, "/api/connections", &list)
		found := false
		for _, c := range list {
			if c.VHost == r.vhost() && strings.HasSuffix(c.Properties.Name, "("+string(d)+")") {
				r.manage(http.MethodDelete, "/api/connections/"+url.PathEscape(c.Name), nil)
				found = true
			}
		}
		return found
	})
}

// says checks that a text for an operator contains all parts.
func (r *rig) says(text string, parts ...string) {
	r.Helper()
	testkit.Says(r, text, parts...)
}
