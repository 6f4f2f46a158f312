package cli

import (
	"bufio"
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// plainTeam has RabbitMQ and an empty database, and no service with Sekali. Its exchange "shop" delivers to the queues
// "orders" and "audit". Rejected orders go to "orders.dead" through a topic exchange, so they need their routing key.
type plainTeam struct {
	caller

	url     string
	dsn     string
	channel *amqp.Channel
	orders  <-chan amqp.Delivery // the team's loop
}

func newPlainTeam(t *testing.T, p place, queueType string) *plainTeam {
	t.Helper()
	team := &plainTeam{url: testkit.NewVirtualHost(t), dsn: p.dsn(t)}
	team.caller = caller{t: t, env: []string{"SEKALI_AMQP_URL=" + team.url, "SEKALI_DB=" + team.dsn, "SEKALI_WHO=ada"}}
	ch := testkit.Channel(t, team.url)
	team.channel = ch

	testkit.Declare(t, ch, amqp.Table{"x-queue-type": queueType, "x-dead-letter-exchange": "dlx"}, "orders")
	testkit.Declare(t, ch, amqp.Table{"x-queue-type": queueType}, "orders.dead")
	testkit.Declare(t, ch, nil, "audit")
	for _, exchange := range []string{"shop", "dlx"} {
		testkit.Must(t, ch.ExchangeDeclare(exchange, amqp.ExchangeTopic, true, false, false, false, nil))
	}
	testkit.Must(t, ch.QueueBind("orders", "#", "shop", false, nil))
	testkit.Must(t, ch.QueueBind("audit", "#", "shop", false, nil))
	testkit.Must(t, ch.QueueBind("orders.dead", "order.*", "dlx", false, nil))
	testkit.Must(t, ch.QueueBind("orders.dead", "", "dlx", false, nil))

	var err error
	team.orders, err = testkit.Channel(t, team.url).Consume("orders", "loop", false, false, false, false, nil)
	testkit.Must(t, err)

	return team
}

func plainID(i int) string { return fmt.Sprint("m-", i) }

// fail publishes an order for each routing key, and lets the loop reject them.
func (p *plainTeam) fail(headers amqp.Table, keys ...string) {
	p.t.Helper()
	for i, key := range keys {
		body := fmt.Appendf(nil, `{"order": %d, "token": "hunter2"}`, i)
		order := amqp.Publishing{MessageId: plainID(i), Headers: headers, Body: body}
		testkit.Must(p.t, p.channel.Publish("shop", key, false, false, order))
	}
	p.expect(false, keys...)
	p.awaitDepth("audit", len(keys))
}

// expect wants the loop to get the orders in their first order, with these routing keys.
func (p *plainTeam) expect(ack bool, keys ...string) {
	p.t.Helper()
	for i, key := range keys {
		select {
		case d := <-p.orders:
			if d.MessageId != plainID(i) || d.RoutingKey != key || d.Headers["BCC"] != nil {
				p.t.Fatalf("delivery %d is %s with the routing key %q, want %q: %v", i, d.MessageId, d.RoutingKey, key, d.Headers)
			}
			if ack {
				testkit.Must(p.t, d.Ack(false))
			} else {
				testkit.Must(p.t, d.Reject(false))
			}
		case <-time.After(patience):
			p.t.Fatalf("delivery %d did not come", i)
		}
	}
	if !ack {
		p.awaitDepth("orders.dead", len(keys))
	}
}

func (p *plainTeam) awaitDepth(queue string, n int) {
	p.t.Helper()
	testkit.Until(p.t, fmt.Sprintf("%s has %d messages", queue, n), func() bool { return testkit.Depth(p.t, p.channel, queue) == n })
}

func (p *plainTeam) collect(n int) result {
	p.t.Helper()
	return p.call("dlq", "collect", "orders.dead", "--until-empty").wants(exitDone, "Collected "+advice.Plural(n, "letter"))
}

func (p *plainTeam) redrive(more ...string) result {
	p.t.Helper()
	args := strings.Fields("dlq redrive --queue orders --accept-unknown --rate 0 --yes --why fixed")
	return p.call(append(args, more...)...)
}

// plainConsole is a browser on the team's "sekali console".
type plainConsole struct {
	t      *testing.T
	client *http.Client
	base   string
}

func (p *plainTeam) console() plainConsole {
	p.t.Helper()
	ctx, cancel := context.WithCancel(p.t.Context())
	out, in := io.Pipe()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer in.Close()
		newApp(strings.NewReader(""), in, io.Discard, p.env).run(ctx, []string{"console"})
	}()
	p.t.Cleanup(func() {
		cancel()
		<-ended
	})

	line, err := bufio.NewReader(out).ReadString('\n')
	testkit.Must(p.t, err)
	go io.Copy(io.Discard, out)
	jar, err := cookiejar.New(nil)
	testkit.Must(p.t, err)

	base, login, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "Open "), "?")
	c := plainConsole{t: p.t, client: &http.Client{Jar: jar}, base: base}
	c.get("?" + login)

	return c
}

func (c plainConsole) get(path string, words ...string) string {
	c.t.Helper()
	res, err := c.client.Get(c.base + path)
	testkit.Must(c.t, err)
	return c.wants(res, http.StatusOK, words)
}

func (c plainConsole) post(path, form string, status int, words ...string) string {
	c.t.Helper()
	values, err := url.ParseQuery(form)
	testkit.Must(c.t, err)
	res, err := c.client.PostForm(c.base+path, values)
	testkit.Must(c.t, err)
	return c.wants(res, status, words)
}

func (c plainConsole) wants(res *http.Response, status int, words []string) string {
	c.t.Helper()
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	testkit.Must(c.t, err)

	page := html.UnescapeString(string(body))
	if res.StatusCode != status {
		c.t.Fatalf("%s has status %d, want %d:\n%s", res.Request.URL.Path, res.StatusCode, status, page)
	}
	for _, word := range words {
		if !strings.Contains(page, word) {
			c.t.Errorf("%s does not say %q:\n%s", res.Request.URL.Path, word, page)
		}
	}

	return page
}
