package cli

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// situation is a healthy consumer with a database and queues of its own, which a test then breaks. In its names and
// statements, $Q stands for its queue.
type situation struct {
	*desk

	conn *rabbit.Connection
}

// situationMaker returns a function that makes situations in one virtual host.
func situationMaker(t *testing.T) func(*testing.T, place) *situation {
	var n atomic.Int32
	address := testkit.NewVirtualHost(t)
	raw := testkit.Dial(t, address)
	conn, err := rabbit.NewConnection(address, rabbit.ConnectionConfig{Logger: silent.Logger})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })

	return func(t *testing.T, p place) *situation {
		s := &situation{&desk{shop: newShop(t, p), url: address, queue: fmt.Sprint("q", n.Add(1))}, conn}
		s.env = append(s.env, "SEKALI_AMQP_URL="+address)
		s.must(errors.Join(outbox.Migrate(t.Context(), s.db), calls.Migrate(t.Context(), s.db)))
		channel, err := raw.Channel()
		s.must(err)
		s.channel = channel

		s.consume("$Q")
		s.fill("$Q.dlq", 0)
		now, later := s.times()
		s.sql("INSERT INTO sekali_consumers (name, service, queue, key_rule, mode, horizon, former_names) " +
			"VALUES ('$Q', 'sekali', '" +
			wire.QueueName(conn.VirtualHost(), s.queue) + "', '" + inbox.DefaultKey.String() + "', 'enforce', " + now + ", '[]')")
		s.sql("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) VALUES ('$Q', 'raw/1', '', " + now + ", " + later + ")")
		s.sql("INSERT INTO sekali_instances (id, service, process, ended, stalls, seen) VALUES ('1', 'sekali', 'raw/1', FALSE, '[]', " + later + ")")

		return s
	}
}

func (s *situation) must(err error) { s.t.Helper(); testkit.Must(s.t, err) }

func (s *situation) name(text string) string { return strings.ReplaceAll(text, "$Q", s.queue) }
func (s *situation) sql(statement string)    { s.exec(s.name(statement)) }
func (s *situation) run(line string) result  { return s.call(strings.Fields(s.name(line))...) }
func (s *situation) disconnect()             { s.must(s.channel.Cancel(s.queue, false)) }

// times returns SQL for the present, and for a heartbeat that stays recent however slow the test is.
func (s *situation) times() (now, later string) {
	if s.place.name == "SQLite" {
		return fmt.Sprint(time.Now().UnixMilli()), fmt.Sprint(time.Now().Add(time.Hour).UnixMilli())
	}

	return "CURRENT_TIMESTAMP", "CURRENT_TIMESTAMP + INTERVAL '1' DAY"
}

// holdsNothing lets an instance, by its ID, report that it has no unacknowledged message. It needs SQLite.
func (s *situation) holdsNothing(instance string) {
	const noBuckets = "\x00\x00"
	report := fmt.Sprintf(`%s{"unacked":{%q:{"written":%d}}}`, noBuckets, instance, time.Now().Unix())
	s.sql(fmt.Sprintf("INSERT INTO sekali_history (consumer, buckets, errors, seen) VALUES ('$Q', X'%x', '[]', %d)",
		report, time.Now().UnixMilli()))
}

// mute removes the heartbeat of the connected consumer.
func (s *situation) mute() {
	s.sql("DELETE FROM sekali_processes")
	s.sql("DELETE FROM sekali_instances")
}

// fill creates a queue with n messages. headers are names and values in turn.
func (s *situation) fill(queue string, n int, headers ...string) {
	queue = s.name(queue)
	_, err := s.channel.QueueDeclare(queue, true, false, false, false, nil)
	s.must(err)

	for i := range n {
		table := amqp.Table{"event_id": fmt.Sprint("order-", i)}
		for pair := range slices.Chunk(headers, 2) {
			table[pair[0]] = s.name(pair[1])
		}
		s.must(s.channel.PublishWithContext(s.t.Context(), "", queue, true, false, amqp.Publishing{Headers: table}))
	}
	s.until("the queue is filled", func() bool { return s.depth(queue) == n })
}

// dead puts one letter into the table.
func (s *situation) dead(queue string, headers ...string) {
	s.fill(queue, 1, headers...)
	s.collect(s.name(queue), 1)
}

// consume connects a consumer that processes nothing.
func (s *situation) consume(queue string) {
	s.fill(queue, 0)
	_, err := s.channel.Consume(s.name(queue), s.name(queue), true, false, false, false, nil)
	s.must(err)
}

func (s *situation) remove(queue string) {
	_, err := s.channel.QueueDelete(s.name(queue), false, false, false)
	s.must(err)
}

func (s *situation) publisher() *rabbit.Publisher {
	pub, err := rabbit.NewPublisher(s.conn, rabbit.PublisherConfig{})
	s.must(err)
	s.t.Cleanup(func() { pub.Close() })

	return pub.ToQueues()
}

// deploy registers the hand-wired consumer of a queue with its own dead letter queue, and one retry step of 7 minutes.
func (s *situation) deploy(queue, dead string) {
	s.fill(dead, 0)
	registerHandWired(s.t, s.box, s.url, s.name(queue), s.name(dead), 7*time.Minute)
}

// did adds to the consumer's history. Its failures are "no such item".
func (s *situation) did(ago time.Duration, c history.Counts) {
	at := time.Now().Add(-ago)
	past := history.Consumer{Buckets: []history.Bucket{{Start: at, Counts: c}}}
	if c.Failed > 0 {
		past.Errors = []history.Failure{{Text: "no such item", Cause: "handler", Count: c.Failed, First: at, Last: at}}
	}
	s.must(inboxlink.Of(s.box).History.Write(s.t.Context(), map[string]history.Consumer{s.queue: past}))
}

// instance makes this process a running one with these stalls.
func (s *situation) instance(stalls ...history.Stall) {
	s.mute()
	s.deploy("$Q", "$Q.dlq")
	inboxlink.Of(s.box).History.Watch(s, func() []history.Stall { return stalls })
	s.t.Cleanup(func() {
		inboxlink.Of(s.box).History.Unwatch(s)
		s.box.Ended(context.Background(), s.queue)
	})

	s.until("its heartbeat is written", func() bool {
		processes, _ := s.box.Processes(s.t.Context())
		r, _ := history.Read(s.t.Context(), inboxlink.Of(s.box).History, history.Hour)
		return len(processes) == 1 && len(r.Instances) == 1 && len(r.Instances[0].Stalls) == len(stalls)
	})
}

func (s *situation) outbox() *outbox.Outbox {
	box, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	s.must(err)

	return box
}

// delay lets n failed messages wait in the outbox, as a hand-wired consumer without retry queues did.
func (s *situation) delay(n int) {
	for i := range n {
		msg := message.NewMessage(fmt.Sprint(i), nil)
		wire.Facts{Attempts: 9, Queue: s.queue, FirstFailure: time.Now(), LastError: errors.New("no such item")}.Write(msg.Metadata)
		s.retryAsTimer(s.queue, msg, time.Hour)
	}
}

// refusing is a broker that takes no message now.
type refusing struct{ why error }

func (r refusing) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{r.why}, len(msgs))
}

// relayFails runs a relay that has not been able to send for two minutes.
func (s *situation) relayFails(why string) {
	s.sql("UPDATE sekali_outbox SET created_at = created_at - " +
		map[string]string{"SQLite": "120000000", "PostgreSQL": "interval '2 minutes'", "MariaDB": "INTERVAL 2 MINUTE"}[s.place.name])

	box := s.outbox()
	ctx, cancel := context.WithCancel(s.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- box.Relay(ctx, refusing{errors.New(why)}) }()
	s.t.Cleanup(func() { cancel(); s.must(<-ended) })

	s.until("the relay reports it", func() bool { all, _ := outboxlink.Of(box).Setbacks(ctx); return len(all) > 0 })
}

// visit asks a console that is embedded as in a service. With a form, it posts.
func (s *situation) visit(path, form string) (status int, page string) {
	ctx := s.t.Context()
	letters, err := dlq.Open(ctx, s.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"stock": s.box}})
	s.must(err)
	ledger, err := calls.Open(ctx, s.db)
	s.must(err)

	h, err := console.New(letters, console.Config{
		Broker: s.conn, Publisher: s.publisher(), Outboxes: []console.Outbox{s.outbox()}, Calls: []*calls.Ledger{ledger},
		Authorize: func(*http.Request) (string, error) { return "ada", nil },
	})
	s.must(err)
	defer h.Close()

	r, w := httptest.NewRequest(http.MethodGet, path, strings.NewReader(form)), httptest.NewRecorder()
	if form != "" {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	h.ServeHTTP(w, r)

	return w.Code, html.UnescapeString(w.Body.String())
}

// matches returns the first group of each match.
func matches(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}

	return all
}
